"""Tells a caller that a member changed after they read it."""

from hashlib import sha256

import orjson

from infra.errors import Conflict
from services.membership.members.field_rules import COLUMNS
from services.membership.members.models import Member

COMPARED_COLUMNS = tuple(name for name, rule in COLUMNS.items() if rule.exported)


def revision_of(member: Member) -> str:
    """Return a hash of the member's row, so that no writer has to remember a counter.

    It includes the encrypted data, which no caller knows. So it cannot confirm a guess at a hidden
    value. The column `Member.revision` is something else: it numbers corrections in events.
    """
    values = orjson.dumps([getattr(member, name) for name in COMPARED_COLUMNS])
    return sha256(member.personal + values).hexdigest()[:16]


def check_revision(member: Member, revision: str | None) -> None:
    """Raise Conflict if a revision is given and is not the current one. Lock the member first."""
    if revision not in (None, revision_of(member)):
        conflict = Conflict(
            "Somebody changed the member after you read it, so nothing was saved. "
            "Read the member again, and repeat your change."
        )
        conflict.more["stale"] = True
        raise conflict
