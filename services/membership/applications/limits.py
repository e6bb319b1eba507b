"""Limits on the form for joining. None of them reveals who has sent it."""

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import TooManyRequests
from services.membership.applications.models import RETENTION, Application
from services.membership.personal_data.vault import Vault

MAX_DAILY_MAILS = 3

MAX_UNCONFIRMED_PER_CLIENT = 100
"""Confirmed forms don't count, so a whole meeting can join from one network address."""

MAX_UNCONFIRMED_PER_UNIT = 500
RETRY_SECONDS = 3600


def check_unconfirmed_limits(session: Session, unit: str, client_mark: bytes) -> None:
    """Raise TooManyRequests if the client or the unit has too many unconfirmed forms in a day."""
    for is_counted, limit in (
        (Application.client_mark == client_mark, MAX_UNCONFIRMED_PER_CLIENT),
        (Application.unit == unit, MAX_UNCONFIRMED_PER_UNIT),
    ):
        if _count(session, is_counted & (Application.status == "unconfirmed")) >= limit:
            error = TooManyRequests("Too many forms are unconfirmed. Try again tomorrow.")
            error.headers["Retry-After"] = str(RETRY_SECONDS)
            raise error


def free_mailbox_mark(session: Session, vault: Vault, email: str) -> bytes | None:
    """Return the mailbox's blind index, or None if it has had its mails for the day.

    Many providers ignore dots and a `+tag`, so those spellings count as one mailbox.
    """
    name, _, domain = email.casefold().rpartition("@")
    mark = vault.index("mailbox", f"{name.partition('+')[0].replace('.', '')}@{domain}")
    return mark if _count(session, Application.mailbox_mark == mark) < MAX_DAILY_MAILS else None


def _count(session: Session, where: ColumnElement[bool]) -> int:
    is_recent = Application.sent_at > clock.now() - RETENTION["unconfirmed"]
    return session.scalars(select(func.count()).where(where, is_recent)).one()
