"""Checks the code that was mailed to somebody who wants to sign a petition.

The mail has the code both as digits and in a link. A request from the link names its form by
`form_id`. A request with a typed code has only the `token` that the browser sent with its form.
Either way, `try_link` and `try_code` count a wrong guess against the form's MAX_ATTEMPTS.
"""

from operator import attrgetter

from sqlalchemy import and_
from sqlalchemy.orm import Session

from infra.domain.mailed_codes import MAX_ATTEMPTS, try_code, try_link
from services.membership.joining.petitions.models import SIGNED_CONDITION, Signature, SignerData
from services.membership.joining.petitions.schemas import SignatureCodeRequest, SignaturePreview
from services.membership.joining.petitions.signing.forms import find_form
from services.membership.joining.proofs import AcceptedCode, MailedLinkRequest, create_proof
from services.membership.member_details.vault import Vault

AWAITING_CODE_CONDITION = Signature.is_mailed & ~SIGNED_CONDITION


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
    browser_form = find_form(session, request.token)
    if browser_form and browser_form.signed_on:
        return AcceptedCode.repeated(browser_form.id)
    form_with_code = _find_form_with_code(session, vault, request, browser_form)
    if form_with_code is None:
        return None
    form = browser_form or form_with_code
    signer = attrgetter("mailbox_index", "first_name_index")
    is_other_signers_code = signer(form_with_code) != signer(form)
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
