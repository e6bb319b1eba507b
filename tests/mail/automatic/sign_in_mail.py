"""Queues the mail with which people sign in."""

from datetime import timedelta
from typing import Any
from uuid import uuid4

from infra.contracts.recipients import Recipient
from infra.contracts.sign_in import AddressOwner, SecretMessage
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.mail.automatic.sign_in import queue_secret
from tests.mail.harness import MailHarness


def queue_sign_in_mail(
    mail_harness: MailHarness, person: Recipient | None, key: bytes = b"", **changes: Any
) -> None:
    owner = person and AddressOwner(member_id=person.person_id, address_id=person.address_id)
    values: dict[str, Any] = {"id": uuid4(), "kind": "sign_in_code", "secret": "48151623"}
    values |= {"owner": owner} if "role" in changes else {"email": person and person.email}
    request = SecretMessage(**values | changes, expires_at=clock.now() + timedelta(minutes=10))
    cipher = Cipher([key.decode()] if key else mail_harness.settings.secrets.data_keys)
    with mail_harness.database.transaction() as session:
        queue_secret(session, cipher, request)
