"""Stores the public forms for joining, within daily limits, and deletes expired forms.

A form is stored as an unconfirmed `Application`, and the applicant is mailed a code, which
`codes.py` checks. A browser that has just confirmed the same e-mail address sends a proof instead.

Anybody can send the form, so there are limits per IP address ("client"), unit and mailbox. They
count the stored forms of the last day (`RETENTION.forms`), for which every form is kept.
"""

from sqlalchemy import ColumnElement, delete, func, select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, TooManyRequests
from infra.core.ids import new_id
from infra.database import AdvisoryLock, advisory_lock
from infra.events import outbox
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree, check_open_unit
from infra.security.link_tokens import digest
from services.membership.events import MailRequested
from services.membership.joining.applications.models import (
    Application,
    Details,
    blind_index_of_email,
    details_of,
)
from services.membership.joining.applications.schemas import (
    JoiningRequest,
)
from services.membership.member_details.attempts import count_public_form, mailbox_of
from services.membership.member_details.birth_dates import check_minimum_age
from services.membership.member_details.member import HOME_KINDS
from services.membership.member_details.name_index import blind_index_of_first_name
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

    Every use of a proof must be mailed to the owner of the e-mail address, so that nobody joins
    without being told. If the mailbox has reached its daily limit, nothing is mailed, and a valid
    proof (`has_proof`) is therefore ignored.

    The call is idempotent. It never reads the register, so it cannot reveal who is a member.
    """
    details = _details_in(request)
    advisory_lock(session, AdvisoryLock.APPLICATION_FORMS)
    if stored := lock_by_token(session, request.token):
        _check_same_form(vault, stored, request.unit, details)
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
    application.used_proof = has_proof and application.is_mailed
    application.set_status("unconfirmed")
    session.add(application)
    if application.is_mailed:
        outbox.append(session, MailRequested(kind="joining", to_ids=[application.id]))
    return application


def _details_in(request: JoiningRequest) -> Details:
    return Details(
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


def _check_same_form(vault: Vault, stored: Application, unit: str, details: Details) -> None:
    """Raise Conflict unless a request with the token of the form `stored` repeats that form."""
    # The details are cleared when the applicant joins or is erased, which leaves only the unit.
    has_other_details = stored.personal and details_of(vault, stored) != details
    if stored.unit != unit or has_other_details:
        message = "The token belongs to another form. Send a new token."
        raise Conflict("token_in_use", message, {"token": [message]})


def delete_expired(session: Session) -> None:
    """Delete the expired forms, and clear the hashed IP addresses that no rate limit needs."""
    session.execute(delete(Application).where(Application.expires_at <= clock.now()))
    old_condition = Application.sent_at <= clock.now() - RETENTION.forms
    indexed = update(Application).where(old_condition, Application.client_index.is_not(None))
    session.execute(indexed.values(client_index=None))


def lock_by_token(session: Session, token: str) -> Application | None:
    query = select(Application).where(Application.token_digest == digest(token))
    return session.scalar(query.with_for_update().execution_options(populate_existing=True))


def check_unconfirmed_limits(session: Session, unit: str, client_index: bytes) -> None:
    """Raise TooManyRequests if this IP address has too many unconfirmed forms in a day."""
    unconfirmed_condition = Application.status == "unconfirmed"
    client_condition = Application.client_index == client_index
    in_unit = _count_recent_forms(session, unconfirmed_condition & (Application.unit == unit))
    from_client = _count_recent_forms(session, unconfirmed_condition & client_condition)
    is_unit_full = in_unit >= MAX_UNCONFIRMED_PER_UNIT
    limit = MAX_PER_CLIENT_IN_FULL_UNIT if is_unit_full else MAX_UNCONFIRMED_PER_CLIENT
    if from_client >= limit:
        raise TooManyRequests("Too many forms are unconfirmed. Try again tomorrow.")


def has_too_many_new_memberships(session: Session, client_index: bytes | None) -> bool:
    joined_condition = (Application.client_index == client_index) & (Application.status == "joined")
    return _count_recent_forms(session, joined_condition) >= MAX_DAILY_NEW_MEMBERSHIPS_PER_CLIENT


def mailbox_index_if_under_limit(
    session: Session, vault: Vault, email: str, client: bytes
) -> bytes | None:
    """Return the mailbox's blind index, or None if the mailbox has had too many mails today.

    Only a form that is mailed stores the index, so counting those forms counts the mails.
    """
    blind_index = vault.index("mailbox", mailbox_of(email))
    mailed_condition = Application.mailbox_index == blind_index
    total = _count_recent_forms(session, mailed_condition)
    own = _count_recent_forms(session, mailed_condition & (Application.client_index == client))
    return blind_index if total < MAX_DAILY_MAILS and own < MAX_DAILY_MAILS_PER_CLIENT else None


def _count_recent_forms(session: Session, condition: ColumnElement[bool]) -> int:
    recent_condition = Application.sent_at > clock.now() - RETENTION.forms
    return session.scalars(select(func.count()).where(condition, recent_condition)).one()
