"""Signing a petition, which the signer confirms with a code that is mailed to them.

Responses and rate limits never reveal whether an e-mail address has already signed.
"""

import secrets
from uuid import UUID

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import get_row
from infra.domain.correspondence.languages import known_language
from infra.domain.correspondence.recipients import Recipient, SignerLetter
from infra.domain.mailed_codes import MAX_ATTEMPTS, try_code, wrong_code
from infra.domain.texts import ADDRESSES
from infra.domain.tree import Tree
from infra.errors import Conflict, TooManyRequests
from infra.events import outbox
from infra.ids import new_id
from infra.security.link_tokens import digest
from services.membership.joining.interest_form import RETRY_SECONDS
from services.membership.joining.personal_links import register_confirmed_prospect
from services.membership.joining.petitions.models import (
    IS_SIGNED,
    Petition,
    Signature,
    SignaturesCounted,
    SignatureSubmitted,
    SignerData,
)
from services.membership.joining.petitions.schemas import SignatureCodeRequest, SignatureRequest
from services.membership.member_details.attempts import mailbox_of, use_attempt
from services.membership.member_details.formats import fold_name
from services.membership.member_details.identities import blind_index_of_first_name, lock_identities
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

MAX_DAILY_FORMS_PER_CLIENT = 100
"""The daily limit on signatures per petition and IP address. It allows for a whole meeting."""

MAX_SIGNERS_PER_MAILBOX = 4
"""How many differently named people, such as a family, can sign from one mailbox."""

MAX_DAILY_MAILS = 6
MAX_DAILY_MAILS_PER_CLIENT = 4
"""The daily limit on confirmation mails that one IP address can trigger to one mailbox."""


def submit_form(
    session: Session, tree: Tree, vault: Vault, request: SignatureRequest, client: str
) -> None:
    """Store an unconfirmed signature, and have a code mailed for it. The call is idempotent."""
    petition = get_row(session, Petition, request.petition_id, lock=True)
    mailbox = mailbox_of(request.email)
    signer_index = vault.index("signer.name", f"{petition.id} {mailbox} {fold_name(request.name)}")
    details = SignerData(
        name=request.name,
        email=request.email,
        may_contact=request.may_contact,
        language=request.language,
        link_token=_link_token(session, vault, signer_index),
    )
    if stored := _find_form(session, request.token):
        is_same = details.items() <= vault.decrypt_as(SignerData, stored.personal).items()
        if not is_same or stored.petition_id != petition.id:
            message = "The token belongs to another form. Send a new token."
            raise Conflict("token_in_use", message, {"token": [message]})
        return
    petition.check_open(tree)
    if request.revision != petition.revision:
        message = "The petition has been reworded. Read it again before you sign."
        raise Conflict("petition_reworded", message, {"revision": [message]})
    details["notice_version"] = resolve_version(session, request.notice_version)
    sender = f"{petition.id} {client}"
    if not use_attempt(session, vault, "signer", sender, MAX_DAILY_FORMS_PER_CLIENT):
        error = TooManyRequests("Too many have signed from this network. Try again tomorrow.")
        error.headers["Retry-After"] = str(RETRY_SECONDS)
        raise error
    signature = Signature(
        id=new_id(),
        petition_id=petition.id,
        personal=vault.encrypt(details | {"via": request.via if request.may_contact else None}),
        token_digest=digest(request.token),
        link_digest=digest(details["link_token"]),
        mailbox_index=vault.index("signer", f"{petition.id} {mailbox}"),
        signer_index=signer_index,
        email_index=vault.index("email", request.email.casefold()),
        first_name_index=blind_index_of_first_name(vault, request.name),
        is_mailed=_use_mail(session, vault, mailbox, client),
        sent_at=clock.now(),
    )
    session.add(signature)
    if signature.is_mailed:
        outbox.append(session, SignatureSubmitted(signature_id=signature.id))


def _use_mail(session: Session, vault: Vault, mailbox: str, client: str) -> bool:
    sender = f"{mailbox} {client}"
    if not use_attempt(session, vault, "signer_client", sender, MAX_DAILY_MAILS_PER_CLIENT):
        return False
    return use_attempt(session, vault, "signer_mailbox", mailbox, MAX_DAILY_MAILS)


def _find_form(session: Session, token: str) -> Signature | None:
    return session.scalar(select(Signature).filter_by(token_digest=digest(token)))


def _link_token(session: Session, vault: Vault, signer_index: bytes) -> str:
    """Return the random token for a signer's link, which is the same in all their mails.

    The petition must be locked.
    """
    earlier = session.scalar(
        select(Signature.personal).filter_by(signer_index=signer_index).limit(1)
    )
    # Hexadecimal, since mail programs cut a final `-` or `_` off a link.
    return vault.decrypt_as(SignerData, earlier)["link_token"] if earlier else secrets.token_hex(16)


def has_right_code(session: Session, vault: Vault, request: SignatureCodeRequest) -> bool:
    """Return whether the mailed code is right, or the signature is already confirmed.

    The caller must commit even if the code is wrong, so that the failed attempt is counted.
    """
    form = _find_form(session, request.token)
    if form is None or form.signed_on:
        return form is not None
    where = (Signature.petition_id == form.petition_id) & (
        Signature.email_index == form.email_index
    )
    where &= Signature.is_mailed & ~IS_SIGNED
    is_own = Signature.id == form.id
    mailed = try_code(session, Signature, request.code, vault.index, where=where, is_own=is_own)
    if mailed and mailed.signer_index != form.signer_index:
        # A code works once, and `confirm_form` deletes only the forms that have the signer's name.
        mailed.attempts = MAX_ATTEMPTS
    return mailed is not None


def confirm_form(session: Session, tree: Tree, vault: Vault, token: str) -> None:
    """Confirm a signature. If this name has signed from this mailbox, only update the details.

    Raises Conflict if MAX_SIGNERS_PER_MAILBOX other people have signed from the mailbox.
    """
    # Take this lock first, because an erasure locks prospects and signatures in the other order.
    lock_identities(session)
    signed = select(Signature.petition_id).filter_by(token_digest=digest(token))
    petition = session.scalar(select(Petition).where(Petition.id.in_(signed)).with_for_update())
    form = _find_form(session, token)
    if petition is None or form is None:
        raise wrong_code()
    if form.signed_on:
        return
    petition.check_open(tree)
    details = vault.decrypt_as(SignerData, form.personal)
    via = details.pop("via")
    same_signer = Signature.signer_index == form.signer_index
    signature = session.scalar(select(Signature).where(same_signer, IS_SIGNED)) or form
    if signature is form:
        _check_mailbox_has_room(session, form)
        form.signed_on, form.counted_in = clock.today(), petition.unit
        count_signature(session, petition, form, 1)
        if not form.is_mailed:
            # The code came in the mail for another form, whose link may be another signer's.
            outbox.append(session, SignatureSubmitted(signature_id=form.id))
    signature.token_digest, signature.email_index = form.token_digest, form.email_index
    signature.personal = vault.encrypt(details)
    session.flush()
    session.execute(delete(Signature).where(same_signer, ~IS_SIGNED))
    if details["may_contact"]:
        name, email = details["name"], details["email"]
        register_confirmed_prospect(
            session,
            tree,
            vault,
            unit=petition.unit,
            name=name,
            email=email,
            via=via,
            notice_version=details["notice_version"],
        )


def _check_mailbox_has_room(session: Session, form: Signature) -> None:
    signed = select(func.count()).where(Signature.mailbox_index == form.mailbox_index, IS_SIGNED)
    if session.scalars(signed).one() >= MAX_SIGNERS_PER_MAILBOX:
        raise Conflict(
            "petition_mailbox_full",
            f"{MAX_SIGNERS_PER_MAILBOX} people have signed from this mailbox. "
            "Sign with another e-mail address.",
        )


def count_signature(session: Session, petition: Petition, row: Signature, change: int) -> None:
    """Add `change` to the petition's number of signatures. The petition must be locked."""
    if row.signed_on and row.counted_in:
        petition.online += change
        event = SignaturesCounted(unit=row.counted_in, counted_on=row.signed_on, change=change)
        outbox.append(session, event)


def letters_to(session: Session, vault: Vault, ids: list[UUID]) -> list[SignerLetter]:
    """Return what is needed to mail these signers, except unconfirmed ones whose code expired."""
    query = select(Signature, Petition).join(Petition, Petition.id == Signature.petition_id)
    query = query.where(Signature.id.in_(ids), IS_SIGNED | Signature.is_open())
    letters = []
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
        letter = SignerLetter(
            recipient=recipient,
            title=petition.title,
            path=f"{ADDRESSES['petition']}/{petition.id}#s={details['link_token']}",
            code=None if signature.signed_on else signature.code(vault.index),
            outcome=petition.outcome,
        )
        letters.append(letter)
    return letters
