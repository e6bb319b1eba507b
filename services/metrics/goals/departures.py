"""Controls access to the goals that count members who left the party.

Such a goal excludes deaths and expulsions. If a branch loses a member and the goal's value stays
the same, a reader can infer that the member died or was expelled. The party-wide value allows the
same inference, so it is restricted too.
"""

from collections.abc import Collection

from infra.core.errors import Forbidden, recheck_after_pending_events
from infra.programme.tree import ROOT
from infra.security.caller import Caller

COUNTER = "left"

ANY_UNIT = ("unit",)
"""Turns off a route's access check on `unit`. Only counts of members who left are restricted."""


def may_read(caller: Caller, counts: str, path: Collection[str]) -> bool:
    """Return whether the caller may read the counter named `counts` for a unit.

    Only the count of members who left is restricted. `path` has the unit and its ancestors.
    """
    if counts != COUNTER:
        return True
    if caller.unit == ROOT:
        return True
    return caller.unit in path and "membership:read" in caller.scopes


def check_read(caller: Caller, counts: str, path: Collection[str]) -> None:
    """Raise Forbidden unless the caller may read the counter `counts` for the unit at `path`."""
    if not may_read(caller, counts, path):
        raise recheck_after_pending_events(
            Forbidden(
                "How many members left a unit is shown to callers who may read its members. "
                "Use a token with membership:read for this unit or one above it.",
                missing_scope=None if "membership:read" in caller.scopes else "membership:read",
            )
        )
