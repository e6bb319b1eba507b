"""Queues sign-in codes and invitations from the access service."""

from uuid import uuid4

from sqlalchemy.orm import Session

from infra.contracts.sign_in import AddressOwner, SecretMessage
from infra.database import insert_ignore
from infra.security.encryption import Cipher
from services.mail.messages.deliveries import StoredSecret
from services.mail.messages.models import Message, new_message
from services.mail.sending.queueing import add_deliveries


def queue_secret(session: Session, cipher: Cipher, request: SecretMessage) -> None:
    """Queue a sign-in code or an invitation to create a passkey, once per request id.

    A code is stored under a random addressee id, so that no member's access log or export shows it.
    """
    owner = request.owner or AddressOwner(member_id=uuid4(), address_id=uuid4())
    stored = StoredSecret(
        secret=request.secret,
        address_id=str(owner.address_id),
        email=request.email,
        language=request.language,
    )
    secret = cipher.encrypt(stored)
    message = new_message(
        id=request.id, kind=request.kind, unit=request.unit, role=request.role, is_prepared=True
    )
    if insert_ignore(session, Message, [message]):
        add_deliveries(
            session, message, [owner.member_id], secret=secret, expires_at=request.expires_at
        )
