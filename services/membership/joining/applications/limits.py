"""The daily limits on the public form for joining, which anybody can send.

There are limits per IP address ("client"), unit and mailbox. They count the stored forms of the
last day (`RETENTION.forms`), for which every form is kept. `client_index` is the blind index of the
sender's IP address, or of the website that passed the form on.
"""

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra.core.errors import TooManyRequests
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.joining.applications.models import Application
from services.membership.member_details.attempts import mailbox_of
from services.membership.member_details.vault import Vault

MAX_DAILY_MAILS = 6
MAX_DAILY_MAILS_PER_CLIENT = 3
"""The daily limit on mails that one IP address can trigger to one mailbox."""

MAX_UNCONFIRMED_PER_CLIENT = 100
"""The daily limit on unconfirmed forms from one IP address. Confirmed forms do not count."""


MAX_UNCONFIRMED_PER_UNIT = 500
MAX_PER_CLIENT_IN_FULL_UNIT = 3
"""How many unconfirmed forms one IP address may send in a day if the unit is at its daily limit."""


MAX_DAILY_NEW_MEMBERSHIPS_PER_CLIENT = 100
"""After this many new members from one client in a day, further applicants need approval."""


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
    session: Session, vault: Vault, email: str, client_index: bytes
) -> bytes | None:
    """Return the mailbox's blind index, or None if the mailbox has had too many mails today.

    Only a form that is mailed stores the index, so counting those forms counts the mails.
    """
    blind_index = vault.index("mailbox", mailbox_of(email))
    mailed_condition = Application.mailbox_index == blind_index
    total = _count_recent_forms(session, mailed_condition)
    own = _count_recent_forms(
        session, mailed_condition & (Application.client_index == client_index)
    )
    return blind_index if total < MAX_DAILY_MAILS and own < MAX_DAILY_MAILS_PER_CLIENT else None


def _count_recent_forms(session: Session, condition: ColumnElement[bool]) -> int:
    recent_condition = Application.sent_at > clock.now() - RETENTION.forms
    return session.scalars(select(func.count()).where(condition, recent_condition)).one()
