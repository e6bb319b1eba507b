"""Checks the mailed code of a joining form, and lets the new member sign in once.

The applicant either types the code into the page that sent the form, or follows a link in the mail,
which has the code and the form's id. The page identifies its own form by a random token.

One e-mail address can have several forms that await a code. For example, Eva sends a form for Lund,
and a stranger then sends one for Malmö with her e-mail address, so she gets two mails. Either code
shows that she can read that mailbox. So whichever code she types into her page, it confirms her own
form for Lund. A link confirms only the form that it names, after a preview of that form.
"""

from datetime import timedelta
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.domain.mailed_codes import LIFETIME, MAX_ATTEMPTS, try_code, try_link
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security.link_tokens import digest
from services.membership.joining.applications.forms import lock_by_token
from services.membership.joining.applications.models import (
    Application,
    details_of,
)
from services.membership.joining.applications.schemas import (
    ConfirmationRequest,
    JoiningPreview,
)
from services.membership.joining.proofs import AcceptedCode, MailedLinkRequest, create_proof
from services.membership.member_details.member import Member
from services.membership.member_details.same_person import same_sender_condition
from services.membership.member_details.vault import Vault

SIGN_IN_GRACE = timedelta(minutes=5)
"""How long after the code has expired a new member can still be signed in by the form's token."""

# A form has a `mailbox_index` only if its code was mailed.
_MAILED_CONDITION = Application.mailbox_index.is_not(None)
AWAITING_CODE_CONDITION = (Application.status == "unconfirmed") & _MAILED_CONDITION


def try_joining_code(
    session: Session, vault: Vault, request: ConfirmationRequest
) -> AcceptedCode | None:
    """Check a mailed code, and return the joining form that it confirms, or None.

    The caller must always commit, so that wrong guesses are counted.
    """
    email_index = vault.index("email", request.email.casefold())
    same_browser_condition = Application.token_digest == digest(request.token)
    browser_form = session.scalar(select(Application).where(same_browser_condition))
    if browser_form:
        if not _may_answer_for(browser_form, request):
            return None
        if browser_form.status != "unconfirmed":
            # The request is a repeat, which needs no valid code.
            return AcceptedCode.repeated(browser_form.id)
        if browser_form.email_index != email_index:
            return None
    awaiting_condition = AWAITING_CODE_CONDITION & (Application.email_index == email_index)
    if request.form_id:
        form_with_code = try_link(
            session,
            Application,
            request.form_id,
            request.code,
            vault.index,
            where=awaiting_condition,
        )
    else:
        form_with_code = try_code(
            session,
            Application,
            request.code,
            vault.index,
            where=awaiting_condition,
            own_condition=same_browser_condition,
        )
    if form_with_code is None:
        return None
    # In the example above, `browser_form` is Eva's, and `form_with_code` may be the stranger's.
    form = browser_form or form_with_code
    name = details_of(vault, form)["name"]
    # The two forms can spell the e-mail address differently, such as Eva@ and eva@. The proof is
    # for the spelling to which the code was mailed.
    email = details_of(vault, form_with_code)["email"]
    return AcceptedCode(form.id, create_proof(vault, name, email))


def _may_answer_for(browser_form: Application, request: ConfirmationRequest) -> bool:
    """Return whether the response to this request may be about the form that the browser sent."""
    # A form that a proof has confirmed gets its result only by mail. Otherwise, whoever found Eva's
    # proof on a shared device could join in her name, and then ask here for the form's status,
    # which can show that she was a member already.
    if browser_form.used_proof:
        return False
    is_link_to_other_form = request.form_id not in (None, browser_form.id)
    return not is_link_to_other_form


def preview_form(
    session: Session, tree: Tree, vault: Vault, link: MailedLinkRequest
) -> JoiningPreview | None:
    """Return what a mailed link would confirm, or None. Commit, so that a wrong guess counts."""
    form = try_link(
        session, Application, link.form_id, link.code, vault.index, where=AWAITING_CODE_CONDITION
    )
    if form is None:
        return None
    details = details_of(vault, form)
    unit = tree.check_known(form.unit)
    return JoiningPreview(
        name=details["name"], email=details["email"], unit=unit.code, unit_name=unit.name
    )


def invalidate_codes(session: Session, application: Application) -> None:
    """Invalidate the codes of all forms with this applicant's e-mail address and first name."""
    same_condition = same_sender_condition(Application, application)
    # A code stops working when its attempts are used up.
    session.execute(update(Application).where(same_condition).values(attempts=MAX_ATTEMPTS))


def redeem_sign_in_token(session: Session, token: str) -> UUID:
    """Exchange a joining form's token for the new member's id, to sign them in. Works only once.

    When a mailed code creates a member, the member gets the form's id, and the form's
    `sign_in_index` is set to the blind index of the e-mail address that the code confirmed.
    """
    application = lock_by_token(session, token)
    if application and application.sign_in_index:
        confirmed_email_index = application.sign_in_index
        application.sign_in_index = None
        member = session.get_one(Member, application.id)
        is_in_time = clock.now() < application.sent_at + LIFETIME + SIGN_IN_GRACE
        has_same_email = member.email_index == confirmed_email_index
        is_unconfirmed_member = member.status == "member" and member.confirmed_at is None
        if is_in_time and has_same_email and is_unconfirmed_member:
            return member.id
    raise invalid("token", "This token signs nobody in. Sign in with a mailed code.")
