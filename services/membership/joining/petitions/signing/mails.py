"""Requests the mails to a petition's signers, and tells the mail service what to put in them.

`mail_code_or_receipt` publishes only the id of a `Signature` row, because events hold no personal
details. The mail service later asks for those details, and `mails_to` answers.
"""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.languages import known_language
from infra.contracts.mail_requests import RecordMail
from infra.contracts.recipients import Recipient
from infra.domain.takedowns import is_removed
from infra.events import outbox
from infra.localisation.texts import ADDRESSES
from services.membership.events import MailRequested
from services.membership.joining.petitions.models import (
    SIGNED_CONDITION,
    Petition,
    Signature,
    SignerData,
)
from services.membership.member_details.vault import Vault


def mail_code_or_receipt(session: Session, form: Signature) -> None:
    """Have the signer mailed. The mail has a code, or is a receipt if the form is confirmed."""
    outbox.append(session, MailRequested(kind="signature_code", to_ids=[form.id]))


def mails_to(session: Session, vault: Vault, ids: list[UUID]) -> list[RecordMail]:
    """Return what is needed to mail these signers, except unconfirmed ones whose code expired."""
    query = select(Signature, Petition).join(Petition, Petition.id == Signature.petition_id)
    query = query.where(Signature.id.in_(ids), SIGNED_CONDITION | Signature.open_condition())
    mails = []
    for signature, petition in session.execute(query):
        details = vault.decrypt_as(SignerData, signature.personal)
        recipient = Recipient(
            person_id=signature.id,
            unit=petition.unit,
            # Anybody can type a name into the form, so no message repeats it.
            first_name=None,
            email=details["email"],
            address_id=signature.id,
            language=known_language(details["language"]),
        )
        mail = RecordMail(
            recipient=recipient,
            title=petition.title,
            path=f"{ADDRESSES['petition']}/{petition.id}#s={details['link_token']}",
            code=None if signature.signed_on else signature.code(vault.index),
            outcome=None if is_removed(petition.outcome) else petition.outcome,
        )
        mails.append(mail)
    return mails
