"""Decides which callers may read how many members left a unit.

Deaths and exclusions lower the number of members, but do not count as members who left. So where
one member left on a day, the two numbers tell why. The party's number tells it too: it changes at
the same moment as the branch's number of members.
"""

from collections.abc import Collection

from infra.errors import Forbidden
from infra.organisation.tree import ROOT
from infra.security.auth import Caller

GOAL_KEY = "members_left"


def may_read(caller: Caller, key: str, path: Collection[str]) -> bool:
    """Whether the caller may read a goal in a unit and below; `path` is from `Tree.path`."""
    if key != GOAL_KEY:
        return True
    if caller.unit == ROOT:
        return True
    return caller.unit in path and "membership:read" in caller.scopes


def may_compare(caller: Caller, key: str) -> bool:
    """Whether the caller may read a goal of peer groups, which span the whole party."""
    return may_read(caller, key, [ROOT])


def check_read(caller: Caller, key: str, path: Collection[str]) -> None:
    """Raise Forbidden unless `may_read`."""
    if not may_read(caller, key, path):
        raise Forbidden(
            "How many members left a unit is shown to callers who may read its members. "
            "Use a token with membership:read for this unit or one above it."
        )


def check_compare(caller: Caller, key: str) -> None:
    """Raise Forbidden unless `may_compare`."""
    if not may_compare(caller, key):
        raise Forbidden(
            "The comparison tells how many members left units all over the party. "
            "Use a token for the whole party."
        )
