"""Keeps a change from overwriting what somebody else has changed since the caller read the member.

A response has the member's `revision`, and the caller may send it back with a change. A system's
request with an old revision is always refused, as the stable operations promise. A person's is
refused only if it would change something. So a page can repeat a request whose response was lost,
although its first attempt has replaced the revision.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from hashlib import sha256
from typing import Annotated

import orjson

from infra.core.errors import Conflict, Problem
from infra.security import context
from infra.validation.fields import Text
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import COLUMNS


@dataclass(frozen=True, kw_only=True)
class Revised:
    revision: Annotated[str | None, Text(max_length=16)] = None
    """The record's `revision` when you read it. If it has changed since, the response is 409."""


COMPARED_COLUMNS = tuple(name for name, rule in COLUMNS.items() if rule.exported)
"""The unencrypted columns that `revision_of` hashes, together with `Member.personal`."""


def revision_of(member: Member) -> str:
    """Return a hash of the member's row, which changes whenever the member does.

    The hash includes the encrypted data, so a caller cannot use it to verify a guess at a hidden
    value.
    """
    values = orjson.dumps([getattr(member, name) for name in COMPARED_COLUMNS])
    return sha256(member.personal + values).hexdigest()[:16]


def check_revision(member: Member, revision: str | None) -> None:
    """Raise Conflict if the member has changed since `revision`. The member must be locked."""
    if revision not in (None, revision_of(member)):
        raise _stale_revision_error()


def guard_revision(member: Member, revision: str | None) -> AbstractContextManager[None]:
    """Raise Conflict if the `with` block changes a locked member whose `revision` is outdated."""
    return guard_revision_of(lambda: revision_of(member), revision)


@contextmanager
def guard_revision_of(read_revision: Callable[[], str], revision: str | None) -> Iterator[None]:
    """Like `guard_revision`, for any locked record. The Conflict must end the transaction."""
    before = read_revision()
    if revision in (None, before):
        yield
        return
    if context.current().person is None:
        raise _stale_revision_error()
    try:
        yield
    except Problem as problem:
        # The newer values may be the cause, so the caller should first look at them.
        raise _stale_revision_error() from problem
    if read_revision() != before:
        raise _stale_revision_error()


def _stale_revision_error() -> Conflict:
    return Conflict(
        "stale_revision",
        "Somebody changed the record after you read it, so nothing was saved. "
        "Read the record again, and repeat your change.",
    )
