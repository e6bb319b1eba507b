"""Enforces daily rate limits on forms. A submission counts even if it is later withdrawn."""

from datetime import datetime
from typing import Literal

from sqlalchemy import LargeBinary, delete, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import TooManyRequests
from infra.database import Base, BigKey, UtcDateTime
from infra.database.clock_leaps import misdated_condition
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.vault import Vault

GMAIL_DOMAINS = ("gmail.com", "googlemail.com")

MAX_DAILY_FORMS_PER_CLIENT = 200
"""How many of each PublicForm one IP address may send in a day, to all units together.

It allows for a whole meeting on one Wi-Fi.
"""

PublicForm = Literal["interest", "joining", "signature"]


class FormAttempt(Base):
    """Either a form submission that counts towards a daily limit, or a withdrawal of consent.

    For a submission, `blind_index` is a keyed hash of the limit's name and of who is limited. For a
    withdrawal, which is kept for a year, it is that of the mailbox whose owner wants no contact.
    """

    __tablename__ = "form_attempt"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    blind_index: Mapped[bytes] = mapped_column(LargeBinary, index=True)
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)


def count_attempt(session: Session, vault: Vault, name: str, key: str, limit: int) -> bool:
    """Count an attempt by `key`. Returns False if `key` already made `limit` attempts in 24 h."""
    blind_index = vault.index(f"attempt.{name}", key)
    now = clock.now()
    used = select(func.count()).where(
        FormAttempt.blind_index == blind_index,
        FormAttempt.expires_at > now,
        ~misdated_condition(FormAttempt.expires_at),
    )
    if session.scalars(used).one() >= limit:
        return False
    session.add(FormAttempt(blind_index=blind_index, expires_at=now + RETENTION.forms))
    return True


def count_public_form(session: Session, vault: Vault, form: PublicForm, client: str) -> None:
    """Count a form from the IP address `client`. Raises TooManyRequests if over the daily limit."""
    if not count_attempt(session, vault, f"client_{form}", client, MAX_DAILY_FORMS_PER_CLIENT):
        raise TooManyRequests("Too many forms have come from this network. Try again tomorrow.")


def is_first_refusal_today(session: Session, vault: Vault, form: PublicForm, email: str) -> bool:
    """Count a form that is over its mailbox's limit. Only the day's first causes a notice."""
    return count_attempt(session, vault, f"refused_{form}", mailbox_of(email), 1)


def delete_expired_attempts(session: Session) -> None:
    session.execute(delete(FormAttempt).where(FormAttempt.expires_at <= clock.now()))


def mailbox_of(email: str) -> str:
    """Return one spelling for all the e-mail addresses that lead to the same mailbox.

    Case and a `+tag` are ignored. Dots are ignored only at Gmail, because at most other providers
    `anna.berg` and `annaberg` can belong to two people.
    """
    name, _, domain = email.casefold().rpartition("@")
    name = name.partition("+")[0]
    if domain in GMAIL_DOMAINS:
        return f"{name.replace('.', '')}@gmail.com"
    return f"{name}@{domain}"
