"""Keeps a change from overwriting what somebody else has changed since the caller read the record.

A response has the record's `revision`, and the caller may send it back with a change. A system's
request with an old revision is always refused, as the stable operations promise. A person's is
refused only if it would change something. So a page can repeat a request whose response was lost,
although its first attempt has replaced the revision.

Compare a revision only after the record is locked, and the caller's access to it is checked.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, fields
from datetime import datetime
from hashlib import sha256
from typing import Annotated, Any, ClassVar

import orjson

from infra.core.errors import Conflict, Problem
from infra.database import Base
from infra.security import context
from infra.validation.fields import Text

REVISION_LENGTH = 16


@dataclass(frozen=True, kw_only=True)
class Revised:
    revision: Annotated[str | None, Text(max_length=REVISION_LENGTH)] = None
    """The record's `revision` when you read it. If it has changed since, the response is 409."""


class Revisable(Base):
    """Base class for rows that have a revision. `derive_revision` chooses its columns."""

    __abstract__ = True

    revision_columns: ClassVar[tuple[str, ...]]

    @property
    def revision(self) -> str:
        values = (getattr(self, name) for name in self.revision_columns)
        # A new row has its times in the request's time zone, and a loaded row has them in UTC.
        return hash_revision(
            [value.timestamp() if isinstance(value, datetime) else value for value in values]
        )

    def guard_revision(self, revision: str | None) -> AbstractContextManager[None]:
        """Raise Conflict if the `with` block changes this locked row from an outdated revision."""
        return guard_revision_of(lambda: self.revision, revision)


def derive_revision(model: type[Revisable], response: type[Any]) -> None:
    """Make a row's revision the hash of the columns that the dataclass `response` shows.

    It then covers all that a caller can have read in the row, and reveals nothing else.
    """
    names = (field.name for field in fields(response))
    model.revision_columns = tuple(name for name in names if name in model.__table__.columns)


def hash_revision(values: object, secret: bytes = b"") -> str:
    """Hash a JSON value. Without a `secret`, the hash lets its reader verify a guess at it."""
    return sha256(secret + orjson.dumps(values)).hexdigest()[:REVISION_LENGTH]


@contextmanager
def guard_revision_of(read_revision: Callable[[], str], revision: str | None) -> Iterator[None]:
    """Like `guard_revision`, for any locked record. The Conflict must end the transaction."""
    if revision is None or revision == (before := read_revision()):
        yield
        return
    if context.current().person is None:
        raise stale_revision_error()
    try:
        yield
    except Problem as problem:
        # The newer values may be the cause, so the caller should first look at them.
        raise stale_revision_error() from problem
    if read_revision() != before:
        raise stale_revision_error()


def stale_revision_error() -> Conflict:
    return Conflict(
        "stale_revision",
        "Somebody changed the record after you read it, so nothing was saved. "
        "Read the record again, and repeat your change.",
    )
