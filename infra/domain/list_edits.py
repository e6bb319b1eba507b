"""Applies a user's edit of a list of choices, without undoing what others have changed since."""

from collections.abc import Collection, Sequence, Sized
from typing import TypeVar

from infra.core.errors import invalid

Item = TypeVar("Item")


def merge_list_edit(
    stored: Sequence[Item], earlier: Collection[Item] | None, edited: Sequence[Item]
) -> list[Item]:
    """Return `stored`, with the items that the user added to `earlier` and without those removed.

    For example, a page shows [a, b], and somebody else then stores [a, c]. If the user saves
    [b, d], they have removed a and added d, so the result is [c, d]. Applying an edit twice changes
    nothing more. Without `earlier`, the edit replaces the whole list.
    """
    if earlier is None:
        return list(edited)
    kept = [item for item in stored if item in edited or item not in earlier]
    added = [item for item in edited if item not in earlier and item not in stored]
    return kept + added


def check_merged_length(field: str, merged: Sized, *, stored: Sized, max_length: int) -> None:
    """Raise Invalid if two users' additions together are too many. A removal is never refused."""
    if len(merged) > max(max_length, len(stored)):
        message = f"With what others have added, these are over {max_length}. Remove some."
        raise invalid(field, message)
