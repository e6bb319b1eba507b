"""Stores the form with which somebody asks to sign a petition, and has a code mailed to them.

A form is a `Signature` row without `signed_on`. It counts only when `confirm_form` has set that.

There are two tokens. The browser makes up a `token`, by which it finds its own form again. The
server makes up a `link_token`, which is in every mail to the signer, and with which they can see or
withdraw the signature.
"""

import secrets

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import Created
from infra.database.queries import get_row
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from services.membership.events import MailRequested
from services.membership.joining.petitions.models import (
    Petition,
    Signature,
    SignerData,
    same_signer_condition,
)
from services.membership.joining.petitions.schemas import SignatureRequest
from services.membership.joining.petitions.signing.confirming import confirm_form
from services.membership.joining.petitions.signing.mails import mail_code_or_receipt
from services.membership.joining.proofs import is_valid_proof
from services.membership.member_details.attempts import (
    count_attempt,
    count_public_form,
    is_first_refusal_today,
    mailbox_of,
)
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.name_index import blind_index_of_first_name
from services.membership.member_details.name_words import fold_name
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

MAX_DAILY_MAILS = 6
"""The daily limit on confirmation mails to one mailbox."""

MAX_DAILY_MAILS_PER_CLIENT = 4
"""The daily limit on confirmation mails that one IP address can trigger to one mailbox."""


def sign_petition(
    session: Session, tree: Tree, vault: Vault, request: SignatureRequest, ip_address: str
) -> bool:
    """Store a signing form, and return whether a valid proof has confirmed it. It is idempotent.

    The signer is mailed a code, or a receipt if the proof was used. If the mailbox has reached its
    daily limit, the proof is ignored, so that nobody's name is signed without their being told.
    """
    has_proof = is_valid_proof(vault, request.proof, request.email)
    if has_proof:
        # `confirm_form` needs this lock, which must be taken before the petition's.
        lock_identities(session)
    created = _store_form(session, tree, vault, request, ip_address)
    form = created.value
    is_within_mail_limit = form.is_mailed
    if created.is_new and is_within_mail_limit:
        if has_proof:
            form = confirm_form(session, tree, vault, form.id, request.token)
        mail_code_or_receipt(session, form)
    elif created.is_new and is_first_refusal_today(session, vault, "signature", request.email):
        outbox.append(session, MailRequested(kind="code_limit", to_ids=[form.id]))
    return has_proof and form.signed_on is not None


def _store_form(
    session: Session, tree: Tree, vault: Vault, request: SignatureRequest, ip_address: str
) -> Created[Signature]:
    """Store an unconfirmed signature. A repeated request gets the row that it stored before."""
    petition = get_row(session, Petition, request.petition_id, lock=True)
    mailbox = mailbox_of(request.email)
    signer_index = vault.index("signer.name", f"{petition.id} {mailbox} {fold_name(request.name)}")
    mailbox_index = vault.index("signer", f"{petition.id} {mailbox}")
    first_name_index = blind_index_of_first_name(vault, request.name)
    signer_condition = same_signer_condition(mailbox_index, first_name_index)
    details = SignerData(
        name=request.name,
        email=request.email,
        may_contact=request.may_contact,
        language=request.language,
        link_token=_find_or_create_link_token(session, vault, signer_condition),
    )
    if stored := find_form(session, request.token):
        _check_same_form(vault, stored, petition, details)
        return Created(stored, is_new=False)
    petition.check_open(tree)
    if request.revision != petition.revision:
        message = "The petition has been reworded. Read it again before you sign."
        raise Conflict("petition_reworded", message, {"revision": [message]})
    details["notice_version"] = resolve_version(session, request.notice_version)
    count_public_form(session, vault, "signature", ip_address)
    # `via` comes from a member's personal link. It credits that member with the prospect whom
    # `confirm_form` registers, so it is needed only if the signer may be contacted.
    via = request.via if request.may_contact else None
    signature = Signature(
        id=new_id(),
        petition_id=petition.id,
        personal=vault.encrypt(details | {"via": via}),
        token_digest=digest(request.token),
        link_digest=digest(details["link_token"]),
        mailbox_index=mailbox_index,
        signer_index=signer_index,
        email_index=vault.index("email", request.email.casefold()),
        first_name_index=first_name_index,
        is_mailed=_count_mail_if_under_limit(session, vault, mailbox, ip_address),
        sent_at=clock.now(),
    )
    session.add(signature)
    return Created(signature, is_new=True)


def _check_same_form(
    vault: Vault, stored: Signature, petition: Petition, details: SignerData
) -> None:
    """Raise Conflict unless a request with the token of the form `stored` repeats that form."""
    stored_details = dict(vault.decrypt_as(SignerData, stored.personal))
    # The stored details also have `notice_version` and `via`, which are not compared.
    is_same = all(stored_details.get(name) == value for name, value in details.items())
    if not is_same or stored.petition_id != petition.id:
        message = "The token belongs to another form. Send a new token."
        raise Conflict("token_in_use", message, {"token": [message]})


def _count_mail_if_under_limit(
    session: Session, vault: Vault, mailbox: str, ip_address: str
) -> bool:
    sender = f"{mailbox} {ip_address}"
    if not count_attempt(session, vault, "signer_client", sender, MAX_DAILY_MAILS_PER_CLIENT):
        return False
    return count_attempt(session, vault, "signer_mailbox", mailbox, MAX_DAILY_MAILS)


def find_form(session: Session, token: str) -> Signature | None:
    return session.scalar(select(Signature).filter_by(token_digest=digest(token)))


def _find_or_create_link_token(
    session: Session, vault: Vault, signer_condition: ColumnElement[bool]
) -> str:
    """Return the random token for a signer's link, which is the same in all their mails.

    The petition must be locked.
    """
    earlier = session.scalar(
        select(Signature.personal).where(signer_condition).order_by(Signature.id).limit(1)
    )
    if earlier:
        return vault.decrypt_as(SignerData, earlier)["link_token"]
    # Hexadecimal, since mail programs cut a final `-` or `_` off a link.
    return secrets.token_hex(16)
