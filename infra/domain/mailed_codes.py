"""Verification codes that are sent by e-mail. See "Mailed codes" in docs/rules/signing-in.md."""

import hmac
import re
import unicodedata
from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Annotated, TypeVar
from uuid import UUID

from prometheus_client import Counter
from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Invalid, invalid
from infra.database import Base, UtcDateTime
from infra.database.clock_leaps import misdated_condition
from infra.localisation import clock
from infra.validation.text_fields import PatternText

POSSIBLE_CODES = 10**12
"""The number of possible verification codes.

With 50 guesses an hour at each of 100,000 e-mail addresses, one guess succeeds in 20 years.
"""

MAX_ATTEMPTS = 5

LIFETIME = timedelta(minutes=30)

WRONG_GUESSES = Counter("samtal_wrong_codes_total", "Wrong guesses at mailed codes")
"""Counts wrong guesses, so that an attack raises an alert.

There is no limit on the total, because one attacker could then lock everybody out.
"""

KeyedHash = Callable[[str, str], bytes]
"""A function that hashes a label and a value with one of the service's secret keys."""


class MailedCode(Base):
    """Base class for a stored request, such as a sign-in, that a mailed code must confirm."""

    __abstract__ = True

    id: Mapped[UUID] = mapped_column(primary_key=True)
    sent_at: Mapped[datetime] = mapped_column(UtcDateTime)
    attempts: Mapped[int] = mapped_column(default=0)

    @classmethod
    def open_condition(cls) -> ColumnElement[bool]:
        recent_condition = (cls.sent_at > clock.now() - LIFETIME) & ~misdated_condition(cls.sent_at)
        return (cls.attempts < MAX_ATTEMPTS) & recent_condition

    def code(self, keyed_hash: KeyedHash) -> str:
        """Compute the code, such as `0123 4567 8901`, from the row's id. It is not stored."""
        secret = keyed_hash(f"{self.__tablename__}.code", str(self.id))
        digits = f"{int.from_bytes(secret) % POSSIBLE_CODES:012}"
        return f"{digits[:4]} {digits[4:8]} {digits[8:]}"


Row = TypeVar("Row", bound=MailedCode)


def try_code(
    session: Session,
    table: type[Row],
    typed: str,
    keyed_hash: KeyedHash,
    *,
    where: ColumnElement[bool],
    own_condition: ColumnElement[bool],
) -> Row | None:
    """Find and lock the pending request whose mailed code equals `typed`, or return None.

    A wrong guess uses up one attempt of every request that matches `where`, so commit before
    raising `wrong_code`. The last attempt is reserved for the client that asked for the code
    (`own_condition`), so that a stranger cannot invalidate the code.
    """
    attempt_left_condition = own_condition | (table.attempts < MAX_ATTEMPTS - 1)
    query = (
        select(table)
        .where(where, table.open_condition(), attempt_left_condition)
        .order_by(table.id)
    )
    rows = session.scalars(query.with_for_update().execution_options(populate_existing=True)).all()
    for row in rows:
        if hmac.compare_digest(clean_code(typed), clean_code(row.code(keyed_hash))):
            return row
    for row in rows:
        row.attempts += 1
    WRONG_GUESSES.inc(len(rows))
    return None


def try_link(
    session: Session,
    table: type[Row],
    form_id: UUID,
    code: str,
    keyed_hash: KeyedHash,
    *,
    where: ColumnElement[bool],
) -> Row | None:
    """Like `try_code`, but accept only the code of the form that a mailed link names.

    Only the mail's reader knows the form's id, so the link may use the reserved last attempt.
    """
    form_condition = table.id == form_id
    return try_code(
        session, table, code, keyed_hash, where=where & form_condition, own_condition=form_condition
    )


def wrong_code() -> Invalid:
    """Return the error for a rejected mailed code. It does not reveal whether a code was sent."""
    problem = "The code is wrong, used, too old or tried too often."
    return invalid("code", f"{problem} Check it and the address, or ask for a new one.")


def clean_address(pasted: str) -> str:
    """Remove invisible characters and stray spaces from a pasted e-mail address.

    Dashes become hyphens. A space between two words is kept, because joining the words of
    "Anna anna@example.org" would give an address that looks valid but is wrong.
    """
    kept = (character for character in pasted if unicodedata.category(character) != "Cf")
    hyphenated = "".join(
        "-" if unicodedata.category(character) == "Pd" else character for character in kept
    )
    return re.sub(r"\s*([@.])\s*", r"\1", hyphenated).strip()


def clean_code(pasted: str) -> str:
    return re.sub(r"[\s-]", "", clean_address(pasted))


TypedCode = Annotated[
    str,
    PatternText(
        r"[0-9]{4} ?[0-9]{4} ?[0-9]{4}\Z", "Write the twelve digits of the mail.", 50, clean_code
    ),
]
