"""Stores and rate-limits joining forms, verifies their mailed codes, and deletes expired forms."""

from datetime import timedelta
from enum import Enum, auto
from uuid import UUID

from sqlalchemy import ColumnElement, delete, false, func, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, TooManyRequests, invalid
from infra.core.ids import new_id
from infra.database import AdvisoryLock, advisory_lock
from infra.database.queries import subtree_condition
from infra.domain.mailed_codes import LIFETIME, MAX_ATTEMPTS, try_code, try_link
from infra.domain.organisation.units import load_tree
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree, check_open_unit
from infra.security.caller import Caller
from infra.security.link_tokens import digest
from services.membership.events import MailRequested
from services.membership.joining.applications.models import (
    Application,
    Details,
    blind_index_of_email,
    details_of,
)
from services.membership.joining.applications.schemas import (
    ConfirmationRequest,
    JoiningPreview,
    JoiningRequest,
)
from services.membership.joining.petitions.models import Signature
from services.membership.joining.proofs import AcceptedCode, MailedLinkRequest, create_proof
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.attempts import count_public_form, mailbox_of
from services.membership.member_details.formats import check_minimum_age
from services.membership.member_details.identities import (
    blind_index_of_first_name,
    caller_unit,
)
from services.membership.member_details.member import HOME_KINDS, Member
from services.membership.member_details.privacy_notice import resolve_version
from services.membership.member_details.vault import Vault

MAX_DAILY_MAILS = 6
MAX_DAILY_MAILS_PER_CLIENT = 3
"""The daily limit on mails that one client (IP address) can trigger to one mailbox."""

MAX_UNCONFIRMED_PER_CLIENT = 100
"""The daily limit on unconfirmed forms from one IP address. Confirmed forms do not count."""


MAX_UNCONFIRMED_PER_UNIT = 500
MAX_PER_CLIENT_IN_FULL_UNIT = 3
"""How many unconfirmed forms one IP address may send in a day if the unit is at its daily limit."""


MAX_DAILY_NEW_MEMBERSHIPS_PER_CLIENT = 100
"""After this many new members from one IP address in a day, further applicants need approval."""


SIGN_IN_GRACE = timedelta(minutes=5)

AWAITING_CODE_CONDITION = (Application.status == "unconfirmed") & Application.mailbox_index.is_not(
    None
)


def submit_form(
    session: Session,
    tree: Tree,
    vault: Vault,
    request: JoiningRequest,
    client: str,
    *,
    has_proof: bool = False,
) -> Application:
    """Store and return an unconfirmed membership application, and have a mail sent about it.

    If the mailbox has reached its daily limit, nothing is mailed. A valid proof (`has_proof`) is
    then ignored, so that nobody joins without being told. The call is idempotent, and never looks
    at the member register.
    """
    details = Details(
        name=request.name,
        email=request.email,
        phone=request.phone,
        birth_date=request.birth_date.isoformat(),
        street=request.street,
        postal_code=request.postal_code,
        city=request.city,
        country=request.country,
        gender=request.gender,
        union=request.union,
        language=request.language,
        source=request.source,
        interest_token=digest(request.interest_token).hex() if request.interest_token else None,
        via=request.via,
    )
    advisory_lock(session, AdvisoryLock.APPLICATION_FORMS)
    if stored := lock_by_token(session, request.token):
        has_other_details = stored.personal and details_of(vault, stored) != details
        if stored.unit != request.unit or has_other_details:
            message = "The token belongs to another form. Send a new token."
            raise Conflict("token_in_use", message, {"token": [message]})
        return stored
    check_minimum_age(request.birth_date)
    check_open_unit(tree, request.unit, HOME_KINDS)
    count_public_form(session, vault, "joining", client)
    client_index = vault.index("client", client)
    check_unconfirmed_limits(session, request.unit, client_index)
    application = Application(
        id=new_id(),
        token_digest=digest(request.token),
        unit=request.unit,
        personal=vault.encrypt(details),
        email_index=blind_index_of_email(vault, details),
        first_name_index=blind_index_of_first_name(vault, request.name),
        mailbox_index=mailbox_index_if_under_limit(session, vault, request.email, client_index),
        client_index=client_index,
        notice_version=resolve_version(session, request.notice_version),
        sent_at=clock.now(),
    )
    is_mailed = application.mailbox_index is not None
    application.used_proof = has_proof and is_mailed
    application.set_status("unconfirmed")
    session.add(application)
    if is_mailed:
        outbox.append(session, MailRequested(kind="joining", to_ids=[application.id]))
    return application


def check_application(caller: Caller, tree: Tree, application: Application) -> None:
    """Raise an error unless the caller may approve or decline the application."""
    caller.require_access(tree, application.unit)
    if application.status == "unconfirmed":
        raise NotFound("There is no such application.")


def decline(session: Session, application: Application) -> None:
    if application.status == "joined":
        raise Conflict("already_joined", "The applicant has joined. End the membership instead.")
    if application.status == "waiting":
        application.set_status("declined")
        outbox.append(session, MailRequested(kind="joining_declined", to_ids=[application.id]))


def delete_expired(session: Session) -> None:
    """Delete the expired forms, and clear the hashed IP addresses that no rate limit needs."""
    session.execute(delete(Application).where(Application.expires_at <= clock.now()))
    old_condition = Application.sent_at <= clock.now() - RETENTION.forms
    indexed = update(Application).where(old_condition, Application.client_index.is_not(None))
    session.execute(indexed.values(client_index=None))


def same_sender_condition(
    vault: Vault, person: Member | Prospect, form: type[Application | Signature] = Application
) -> ColumnElement[bool]:
    """SQL condition: the form has the person's e-mail address and first name."""
    if person.email_index is None:
        return false()
    name = vault.decrypt(person.personal or b"").get("name") or ""
    same_name_condition = form.first_name_index == blind_index_of_first_name(vault, name)
    return (form.email_index == person.email_index) & same_name_condition


def erase_applications(session: Session, vault: Vault, person: Member | Prospect) -> None:
    """Erase the personal data in the joining forms that have the person's e-mail and first name.

    The name must match because relatives share e-mail addresses. Forms outside the caller's units
    are kept. An officer could otherwise cancel anybody's application by registering a fake member
    with the applicant's details, and then erasing that member.
    """
    # A member who joined with a proof may have changed their name or e-mail address since.
    source_condition = (Application.id == person.id) & Application.used_proof
    forms = update(Application).where(same_sender_condition(vault, person) | source_condition)
    if callers_unit := caller_unit():
        forms = forms.where(subtree_condition(Application.unit, load_tree(session), callers_unit))
    session.execute(
        forms.values(
            personal=None,
            email_index=None,
            first_name_index=None,
            status="unconfirmed",
            attempts=MAX_ATTEMPTS,
            expires_at=clock.now() + RETENTION.forms,
        )
    )


def lock_by_token(session: Session, token: str) -> Application | None:
    query = select(Application).where(Application.token_digest == digest(token))
    return session.scalar(query.with_for_update().execution_options(populate_existing=True))


def check_unconfirmed_limits(session: Session, unit: str, client_index: bytes) -> None:
    """Raise TooManyRequests if this IP address has too many unconfirmed forms in a day."""
    open_condition = Application.status == "unconfirmed"
    is_unit_full = (
        _count_recent_forms(session, open_condition & (Application.unit == unit))
        >= MAX_UNCONFIRMED_PER_UNIT
    )
    limit = MAX_PER_CLIENT_IN_FULL_UNIT if is_unit_full else MAX_UNCONFIRMED_PER_CLIENT
    if (
        _count_recent_forms(session, open_condition & (Application.client_index == client_index))
        >= limit
    ):
        raise TooManyRequests("Too many forms are unconfirmed. Try again tomorrow.")


def has_too_many_new_memberships(session: Session, client_index: bytes | None) -> bool:
    joined_condition = (Application.client_index == client_index) & (Application.status == "joined")
    return _count_recent_forms(session, joined_condition) >= MAX_DAILY_NEW_MEMBERSHIPS_PER_CLIENT


def mailbox_index_if_under_limit(
    session: Session, vault: Vault, email: str, client: bytes
) -> bytes | None:
    """Return a hash that identifies the mailbox, or None if it has had too many mails today."""
    blind_index = vault.index("mailbox", mailbox_of(email))
    mailed_condition = Application.mailbox_index == blind_index
    total = _count_recent_forms(session, mailed_condition)
    own = _count_recent_forms(session, mailed_condition & (Application.client_index == client))
    return blind_index if total < MAX_DAILY_MAILS and own < MAX_DAILY_MAILS_PER_CLIENT else None


def _count_recent_forms(session: Session, condition: ColumnElement[bool]) -> int:
    recent_condition = Application.sent_at > clock.now() - RETENTION.forms
    return session.scalars(select(func.count()).where(condition, recent_condition)).one()


class BrowserForm(Enum):
    """The state of the form that was sent from the browser in which a code is entered."""

    AWAITS_CODE = auto()
    ALREADY_CONFIRMED = auto()
    CANNOT_BE_CONFIRMED = auto()


def _state_of(form: Application, linked_id: UUID | None, email_index: bytes) -> BrowserForm:
    is_link_to_other_form = linked_id is not None and linked_id != form.id
    # The status of a form that used a proof would reveal whether the applicant was a member.
    if form.used_proof or is_link_to_other_form:
        return BrowserForm.CANNOT_BE_CONFIRMED
    if form.status != "unconfirmed":
        return BrowserForm.ALREADY_CONFIRMED
    if form.email_index != email_index:
        return BrowserForm.CANNOT_BE_CONFIRMED
    return BrowserForm.AWAITS_CODE


def try_joining_code(
    session: Session, vault: Vault, request: ConfirmationRequest
) -> AcceptedCode | None:
    """Check a mailed code, and return the joining form that it confirms, or None.

    The caller must always commit, so that wrong guesses are counted. A link confirms only its own
    form. For a typed code, the form that this browser sent is preferred, because a stranger could
    have sent another with the same e-mail address.
    """
    email_index = vault.index("email", request.email.casefold())
    same_browser_condition = Application.token_digest == digest(request.token)
    if browser_form := session.scalar(select(Application).where(same_browser_condition)):
        state = _state_of(browser_form, request.form_id, email_index)
        if state is BrowserForm.CANNOT_BE_CONFIRMED:
            return None
        if state is BrowserForm.ALREADY_CONFIRMED:
            return AcceptedCode(browser_form.id, confirmed=None)
    awaiting_condition = AWAITING_CODE_CONDITION & (Application.email_index == email_index)
    code = request.code
    form_with_code = (
        try_link(session, Application, request.form_id, code, vault.index, where=awaiting_condition)
        if request.form_id
        else try_code(
            session,
            Application,
            code,
            vault.index,
            where=awaiting_condition,
            own_condition=same_browser_condition,
        )
    )
    if form_with_code is None:
        return None
    form = browser_form or form_with_code
    name = details_of(vault, form)["name"]
    email = details_of(vault, form_with_code)["email"]
    return AcceptedCode(form.id, create_proof(vault, name, email))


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
    same = {
        "email_index": application.email_index,
        "first_name_index": application.first_name_index,
    }
    session.execute(update(Application).filter_by(**same).values(attempts=MAX_ATTEMPTS))


def redeem_sign_in_token(session: Session, token: str) -> UUID:
    """Exchange a joining form's token for the new member's id, to sign them in. Works only once."""
    application = lock_by_token(session, token)
    if application and application.sign_in_index:
        blind_index = application.sign_in_index
        application.sign_in_index = None
        member = session.get_one(Member, application.id)
        is_in_time = clock.now() < application.sent_at + LIFETIME + SIGN_IN_GRACE
        is_as_joined = member.email_index == blind_index and member.confirmed_at is None
        if is_in_time and is_as_joined and member.status == "member":
            return member.id
    raise invalid("token", "This token signs nobody in. Sign in with a mailed code.")
