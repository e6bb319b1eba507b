"""Small-cell suppression: published numbers must not reveal facts about individuals.

We assume that a caller can compare any two numbers, knows every member of one branch, and may have
registered fake members. A group must therefore stay large enough when any two branches are left
out.
"""

from collections.abc import Callable, Hashable, Iterable, Mapping
from typing import TypeVar

MIN_PEOPLE = 5
"""The minimum size of a group whose numbers may be published."""

MIN_PANEL_ANSWERS = 10
"""The minimum number of member panel answers whose results may be published."""

KNOWN_BRANCHES = 2
"""The number of branches whose members a caller is assumed to know.

One is the caller's own branch. Members registered with a district token count as the other.
"""

Numbers = tuple[int, ...]
"""One unit's head count in each category, such as young members and other members."""

Branch = TypeVar("Branch", bound=Hashable)


def is_large(
    counts: Iterable[int], min_people: int = MIN_PEOPLE, known_branches: int = KNOWN_BRANCHES
) -> bool:
    """Whether at least `min_people` remain after dropping the largest branch counts.

    Counts may be negative when they describe a change. Negative counts are included in the sum,
    because members may only have moved between branches.
    """
    return sum(sorted(counts)[:-known_branches]) >= min_people


def are_large(numbers: Mapping[Branch, Numbers]) -> bool:
    """Whether every category has enough people to be published."""
    return bool(numbers) and all(map(is_large, zip(*numbers.values(), strict=True)))


def can_replace(published: Mapping[Branch, Numbers], current: Mapping[Branch, Numbers]) -> bool:
    """Whether the current numbers can be published to callers who saw the old ones.

    Either every category has grown by a large group, or every category has shrunk by one. Otherwise
    the difference could reveal the category of a member who joined or left.
    """
    change = add(current, published, times=-1)
    opposite = add(published, current, times=-1)
    return are_large(current) and (are_large(change) or are_large(opposite))


def add(
    numbers: Mapping[Branch, Numbers], others: Mapping[Branch, Numbers], times: int = 1
) -> dict[Branch, Numbers]:
    """Return `numbers + times * others` for each branch. A missing branch counts as zero."""
    sums = dict(numbers)
    for branch, other in others.items():
        own = numbers.get(branch, (0,) * len(other))
        sums[branch] = tuple(a + times * b for a, b in zip(own, other, strict=True))
    return sums


def total(numbers: Mapping[Branch, Numbers]) -> Numbers:
    return tuple(map(sum, zip(*numbers.values(), strict=True)))


def parts_to_show(
    whole: Mapping[Branch, Numbers],
    parts: Mapping[str, Mapping[Branch, Numbers]],
    is_publishable: Callable[[Mapping[Branch, Numbers]], bool],
) -> list[str]:
    """Return the names of the parts that can be published, largest first.

    A caller can subtract the published parts from the whole. More parts are therefore suppressed,
    smallest first, until the remainder is publishable or empty. The numbers must be final.
    """
    published = sorted(part for part, numbers in parts.items() if is_publishable(numbers))
    published.sort(key=lambda part: sum(total(parts[part])), reverse=True)
    remainder = whole
    for part in published:
        remainder = add(remainder, parts[part], times=-1)
    while any(map(any, remainder.values())) and not is_publishable(remainder):
        remainder = add(remainder, parts[published.pop()])
    return published
