"""Cell suppression: no published number reveals anything about few people.

A caller may compare any two numbers, know everybody in one branch, and have made up members. So a
group must be large enough without any two branches.
"""

from collections.abc import Callable, Hashable, Iterable, Mapping
from typing import TypeVar

MIN_PEOPLE = 5
"""Nothing is published about a smaller group."""

MIN_PANEL_ANSWERS = 10
"""The same for the member panel."""

KNOWN_BRANCHES = 2
"""A caller may know their own branch, and the members whom callers for the district registered."""

Numbers = tuple[int, ...]
"""The counts of one unit: how many people are in each part, such as the young and the others."""

Branch = TypeVar("Branch", bound=Hashable)


def is_large(
    counts: Iterable[int], min_people: int = MIN_PEOPLE, known_branches: int = KNOWN_BRANCHES
) -> bool:
    """Whether `min_people` remain without the branches that count most.

    In a change, some counts are negative. They always count, because members may only have moved
    from one branch to another.
    """
    return sum(sorted(counts)[:-known_branches]) >= min_people


def are_large(numbers: Mapping[Branch, Numbers]) -> bool:
    """Whether each part is a large group."""
    return bool(numbers) and all(map(is_large, zip(*numbers.values(), strict=True)))


def can_replace(published: Mapping[Branch, Numbers], current: Mapping[Branch, Numbers]) -> bool:
    """Whether current numbers can be published, although callers know the old ones.

    Each part must have grown by a large group, or each part must have shrunk by one. Otherwise the
    difference could reveal in which part somebody is who joined or left.
    """
    change = add(current, published, times=-1)
    opposite = add(published, current, times=-1)
    return are_large(current) and (are_large(change) or are_large(opposite))


def add(
    numbers: Mapping[Branch, Numbers], others: Mapping[Branch, Numbers], times: int = 1
) -> dict[Branch, Numbers]:
    """`numbers` plus `times` the others, by branch. A missing branch counts nobody."""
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
    """The parts of a whole that can be published, the largest first. The numbers must be final.

    Subtracting them from the whole reveals the remainder. So further parts are suppressed, the
    smallest first, until the remainder may be shown or is empty.
    """
    published = sorted(part for part, numbers in parts.items() if is_publishable(numbers))
    published.sort(key=lambda part: sum(total(parts[part])), reverse=True)
    remainder = whole
    for part in published:
        remainder = add(remainder, parts[part], times=-1)
    while any(map(any, remainder.values())) and not is_publishable(remainder):
        remainder = add(remainder, parts[published.pop()])
    return published
