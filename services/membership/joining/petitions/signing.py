"""Signing a petition, which the signer confirms with a code that is mailed to them.

1. `sign_petition` stores a form, which is a `Signature` row without `signed_on`, and mails a code.
2. `try_signature_code` checks the code, which the signer types, or sends by following a link.
3. `confirm_form` turns the form into a signature, and counts it.

A signer is a name together with a mailbox (`signer_index`), so Eva and Bo can both sign from
family@example.org. If Eva signs again, her new form only updates her signature, and is deleted.
She gets the same responses as the first time, so that nobody can find out who has signed.

Besides the code, there are two tokens. The page makes up a `token`, by which it finds its own form
again. Every mail has the signer's `link_token`, with which they can see or withdraw the signature.
"""

import secrets
from uuid import UUID

from sqlalchemy import and_, delete, func, select
from sqlalchemy.orm import Session

from infra.contracts.languages import known_language
from infra.contracts.mail_requests import SpecialMail
from infra.contracts.recipients import Recipient
from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import Created
from infra.database.queries import get_row
from infra.domain.mailed_codes import MAX_ATTEMPTS, try_code, try_link, wrong_code
from infra.domain.takedowns import is_removed
from infra.events import outbox
from infra.localisation import clock
from infra.localisation.texts import ADDRESSES
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from services.membership.events import MailRequested
from services.membership.joining.personal_links import register_confirmed_prospect
from services.membership.joining.petitions.models import (
    SIGNED_CONDITION,
    Petition,
    Signature,
    SignaturesCounted,
    SignerData,
)
from services.membership.joining.petitions.schemas import (
    SignatureCodeRequest,
    SignaturePreview,
    SignatureRequest,
)
from services.membership.joining.proofs import (
    AcceptedCode,
    MailedLinkRequest,
    create_proof,
    is_valid_proof,
)
from services.membership.member_details.attempts import count_attempt, count_public_form, mailbox_of
from services.membership.member_details.formats import fold_name
from services.membership.member_details.identities import blind_index_of_first_name, lock_identities
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

MAX_SIGNERS_PER_MAILBOX = 4
"""How many differently named people, such as a family, can sign from one mailbox."""

MAX_DAILY_MAILS = 6
MAX_DAILY_MAILS_PER_CLIENT = 4
"""The daily limit on confirmation mails that one IP address can trigger to one mailbox."""

AWAITING_CODE_CONDITION = Signature.is_mailed & ~SIGNED_CONDITION


def sign_petition(
    session: Session, tree: Tree, vault: Vault, request: SignatureRequest, client: str
) -> bool:
    """Store a signing form, and return whether a valid proof has confirmed it. It is idempotent.

    The signer is mailed a code, or a receipt if the proof was used. If the mailbox has reached its
    daily limit, the proof is ignored, so that nobody's name is signed without their being told.
    `client` is the sender's IP address.
    """
    has_proof = is_valid_proof(vault, request.proof, request.email)
    if has_proof:
        # `confirm_form` needs this lock, which must be taken before the petition's.
        lock_identities(session)
    created = _store_form(session, tree, vault, request, client)
    form = created.value
    is_within_mail_limit = form.is_mailed
    if created.is_new and is_within_mail_limit:
        if has_proof:
            form = confirm_form(session, tree, vault, form.id, request.token)
        _mail_code_or_receipt(session, form)
    return has_proof and form.signed_on is not None


def _mail_code_or_receipt(session: Session, form: Signature) -> None:
    """Have the signer mailed. The mail has a code, or is a receipt if the form is confirmed."""
    outbox.append(session, MailRequested(kind="signature_code", to_ids=[form.id]))


def _store_form(
    session: Session, tree: Tree, vault: Vault, request: SignatureRequest, client: str
) -> Created[Signature]:
    """Store an unconfirmed signature. A repeated request gets the row that it stored before."""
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
        _check_same_form(vault, stored, petition, details)
        return Created(stored, is_new=False)
    petition.check_open(tree)
    if request.revision != petition.revision:
        message = "The petition has been reworded. Read it again before you sign."
        raise Conflict("petition_reworded", message, {"revision": [message]})
    details["notice_version"] = resolve_version(session, request.notice_version)
    count_public_form(session, vault, "signature", client)
    via = request.via if request.may_contact else None  # The token in a member's personal link.
    signature = Signature(
        id=new_id(),
        petition_id=petition.id,
        personal=vault.encrypt(details | {"via": via}),
        token_digest=digest(request.token),
        link_digest=digest(details["link_token"]),
        mailbox_index=vault.index("signer", f"{petition.id} {mailbox}"),
        signer_index=signer_index,
        email_index=vault.index("email", request.email.casefold()),
        first_name_index=blind_index_of_first_name(vault, request.name),
        is_mailed=_count_mail_if_under_limit(session, vault, mailbox, client),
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


def _count_mail_if_under_limit(session: Session, vault: Vault, mailbox: str, client: str) -> bool:
    sender = f"{mailbox} {client}"
    if not count_attempt(session, vault, "signer_client", sender, MAX_DAILY_MAILS_PER_CLIENT):
        return False
    return count_attempt(session, vault, "signer_mailbox", mailbox, MAX_DAILY_MAILS)


def _find_form(session: Session, token: str) -> Signature | None:
    return session.scalar(select(Signature).filter_by(token_digest=digest(token)))


def _link_token(session: Session, vault: Vault, signer_index: bytes) -> str:
    """Return the random token for a signer's link, which is the same in all their mails.

    The petition must be locked.
    """
    earlier = session.scalar(
        select(Signature.personal).filter_by(signer_index=signer_index).limit(1)
    )
    if earlier:
        return vault.decrypt_as(SignerData, earlier)["link_token"]
    # Hexadecimal, since mail programs cut a final `-` or `_` off a link.
    return secrets.token_hex(16)


def try_signature_code(
    session: Session, vault: Vault, request: SignatureCodeRequest
) -> AcceptedCode | None:
    """Check a mailed code, and return the form that it confirms, or None.

    A link confirms the form that it names. A typed code confirms the form that this browser sent,
    even if it was mailed for another form with the same e-mail address. For example, Eva and Bo
    share an e-mail address and each send a form, and Eva types the code from the mail for Bo's.
    Then `browser_form` is Eva's, which is confirmed, and `form_with_code` is Bo's.

    The caller must commit even if the code is wrong, so that the failed attempt is counted.
    """
    browser_form = _find_form(session, request.token)
    if browser_form and browser_form.signed_on:
        return AcceptedCode.repeated(browser_form.id)
    form_with_code = _find_form_with_code(session, vault, request, browser_form)
    if form_with_code is None:
        return None
    form = browser_form or form_with_code
    is_other_signers_code = form_with_code.signer_index != form.signer_index
    if is_other_signers_code:
        # A code must work only once. `confirm_form` will delete Eva's forms with their codes, but
        # not Bo's, so his code is invalidated here, by using up its attempts.
        form_with_code.attempts = MAX_ATTEMPTS
    name = vault.decrypt_as(SignerData, form.personal)["name"]
    # The proof is for the exact spelling of the e-mail address to which the code was mailed.
    email = vault.decrypt_as(SignerData, form_with_code.personal)["email"]
    return AcceptedCode(form.id, create_proof(vault, name, email))


def _find_form_with_code(
    session: Session, vault: Vault, request: SignatureCodeRequest, browser_form: Signature | None
) -> Signature | None:
    """Return the form for which the request's code was mailed, or None if the code is wrong."""
    linked_id = request.form_id
    code = request.code
    if linked_id:  # The signer followed the link in the mail.
        if browser_form and browser_form.id != linked_id:
            return None
        return try_link(
            session, Signature, linked_id, code, vault.index, where=AWAITING_CODE_CONDITION
        )
    if browser_form is None:
        return None
    awaiting_condition = and_(
        AWAITING_CODE_CONDITION,
        Signature.petition_id == browser_form.petition_id,
        Signature.email_index == browser_form.email_index,
    )
    own_form_condition = Signature.id == browser_form.id
    return try_code(
        session,
        Signature,
        code,
        vault.index,
        where=awaiting_condition,
        own_condition=own_form_condition,
    )


def preview_form(
    session: Session, vault: Vault, link: MailedLinkRequest
) -> SignaturePreview | None:
    """Return what a mailed link would sign, or None. Commit, so that a wrong guess counts."""
    form = try_link(
        session, Signature, link.form_id, link.code, vault.index, where=AWAITING_CODE_CONDITION
    )
    if form is None:
        return None
    details = vault.decrypt_as(SignerData, form.personal)
    return SignaturePreview(
        petition_id=form.petition_id,
        name=details["name"],
        email=details["email"],
        may_contact=details["may_contact"],
    )


def confirm_form(
    session: Session, tree: Tree, vault: Vault, form_id: UUID, token: str
) -> Signature:
    """Confirm a form for the browser that holds `token`, and return the signature.

    If this name has signed from this mailbox, only the details are updated. Raises Conflict if
    MAX_SIGNERS_PER_MAILBOX other people have signed from the mailbox.
    """
    petition, form = _lock_petition_of_form(session, form_id, token)
    if form.signed_on:
        return form
    petition.check_open(tree)
    details = vault.decrypt_as(SignerData, form.personal)
    via = details.pop("via")
    same_signer_condition = Signature.signer_index == form.signer_index
    signature = session.scalar(select(Signature).where(same_signer_condition, SIGNED_CONDITION))
    if signature is None:
        _turn_into_signature(session, petition, form)
        signature = form
    # Replace the token of the browser that sent the form. If a stranger sent it in Eva's name, and
    # she followed the link, the stranger's token would otherwise show that she has signed.
    signature.token_digest = digest(token)
    signature.email_index = form.email_index
    signature.personal = vault.encrypt(details)
    session.flush()
    session.execute(delete(Signature).where(same_signer_condition, ~SIGNED_CONDITION))
    if details["may_contact"]:
        register_confirmed_prospect(
            session,
            tree,
            vault,
            unit=petition.unit,
            name=details["name"],
            email=details["email"],
            via=via,
            notice_version=details["notice_version"],
            language=details["language"],
        )
    return signature


def _lock_petition_of_form(
    session: Session, form_id: UUID, token: str
) -> tuple[Petition, Signature]:
    """Lock the form's petition, and return it with the form as it is after the lock.

    If the signer clicked twice and had signed before, the first request may have deleted the form,
    and moved its token to the earlier signature. The token then finds that signature instead.
    """
    # Take this lock first, because an erasure locks prospects and signatures in the other order.
    lock_identities(session)
    same_form_condition = (Signature.id == form_id) | (Signature.token_digest == digest(token))
    of_form = select(Signature.petition_id).where(same_form_condition)
    petition = session.scalar(select(Petition).where(Petition.id.in_(of_form)).with_for_update())
    form = session.scalar(select(Signature).where(same_form_condition))
    if petition is None or form is None or form.petition_id != petition.id:
        raise wrong_code()
    return petition, form


def _turn_into_signature(session: Session, petition: Petition, form: Signature) -> None:
    signed = select(func.count()).where(
        Signature.mailbox_index == form.mailbox_index, SIGNED_CONDITION
    )
    if session.scalars(signed).one() >= MAX_SIGNERS_PER_MAILBOX:
        raise Conflict(
            "petition_mailbox_full",
            f"{MAX_SIGNERS_PER_MAILBOX} people have signed from this mailbox. "
            "Sign with another e-mail address.",
        )
    form.signed_on = clock.today()
    form.counted_in = petition.unit
    count_signature(session, petition, form, 1)
    if not form.is_mailed:
        # The mailbox was over its limit, so the signer used the code from another form's mail,
        # perhaps a relative's. Send a receipt, so that they get their own withdrawal link.
        _mail_code_or_receipt(session, form)


def count_signature(session: Session, petition: Petition, row: Signature, change: int) -> None:
    """Add `change` to the petition's number of signatures. The petition must be locked."""
    if row.signed_on and row.counted_in:
        petition.online += change
        event = SignaturesCounted(unit=row.counted_in, counted_on=row.signed_on, change=change)
        outbox.append(session, event)


def mails_to(session: Session, vault: Vault, ids: list[UUID]) -> list[SpecialMail]:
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
        mail = SpecialMail(
            recipient=recipient,
            title=petition.title,
            path=f"{ADDRESSES['petition']}/{petition.id}#s={details['link_token']}",
            code=None if signature.signed_on else signature.code(vault.index),
            outcome=None if is_removed(petition.outcome) else petition.outcome,
        )
        mails.append(mail)
    return mails
