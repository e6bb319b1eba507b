"""Applies somebody's edit of a list, without undoing what others have done to it meanwhile."""

from collections.abc import Sequence
from typing import TypeVar

Item = TypeVar("Item")


def apply_list_edit(
    stored: Sequence[Item], earlier: Sequence[Item] | None, wanted: Sequence[Item]
) -> list[Item]:
    """Return `stored` with the additions and removals that turn `earlier` into `wanted`.

    For example, Anna reads [a, b] and saves [a, c], but Bo has added d in between. The result is
    [a, d, c]. Repeating the edit changes nothing. Without `earlier`, `wanted` replaces the list.
    """
    if earlier is None or set(earlier) == set(stored):
        return list(wanted)
    kept = [item for item in stored if item in wanted or item not in earlier]
    added = [item for item in wanted if item not in earlier and item not in stored]
    return kept + added
