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
MAX_PER_CLIENT_IN_FULL_UNIT = 3
"""A full unit stays open to clients with few forms, so that a robot cannot close it to others."""

MAX_DAILY_JOINS_PER_CLIENT = 100
"""Further applicants wait for a registrar, since a robot can have any number of mailboxes."""

RETRY_SECONDS = 3600


def check_unconfirmed_limits(session: Session, unit: str, client_mark: bytes) -> None:
    """Raise TooManyRequests if the client has too many unconfirmed forms in a day."""
    is_open = Application.status == "unconfirmed"
    is_full = _count(session, is_open & (Application.unit == unit)) >= MAX_UNCONFIRMED_PER_UNIT
    limit = MAX_PER_CLIENT_IN_FULL_UNIT if is_full else MAX_UNCONFIRMED_PER_CLIENT
    if _count(session, is_open & (Application.client_mark == client_mark)) >= limit:
        error = TooManyRequests("Too many forms are unconfirmed. Try again tomorrow.")
        error.headers["Retry-After"] = str(RETRY_SECONDS)
        raise error


def has_too_many_joins(session: Session, client_mark: bytes | None) -> bool:
    has_joined = (Application.client_mark == client_mark) & (Application.status == "joined")
    return _count(session, has_joined) >= MAX_DAILY_JOINS_PER_CLIENT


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
