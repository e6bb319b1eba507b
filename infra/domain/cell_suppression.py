"""Small-cell suppression: keeps small groups out of published statistics.

It also hides groups whose size could be derived by subtracting from a total.
"""

from collections.abc import Callable, Iterable, Mapping

MIN_PEOPLE = 5
"""Statistics about groups smaller than this are suppressed."""

MIN_PANEL_ANSWERS = 10
"""Survey results based on fewer member panel answers than this are suppressed."""

Numbers = tuple[int, ...]
"""One unit's head count in each category, such as young members and other members."""


def total(rows: Iterable[Numbers]) -> Numbers:
    """Return the sum of each category, or () if there are no rows."""
    return tuple(map(sum, zip(*rows, strict=True)))


def subtract(whole: Numbers, parts: Iterable[Numbers]) -> Numbers:
    return tuple(count - sum(others) for count, *others in zip(whole, *parts, strict=True))


def parts_to_show(
    whole: Numbers, parts: Mapping[str, Numbers], is_publishable: Callable[[Numbers], bool]
) -> list[str]:
    """Return the names of the parts that are safe to publish, largest first.

    `whole` is the total of all parts, and must itself be publishable.

    Small parts are hidden. Anyone can still compute their sum, by subtracting the visible parts
    from the total. So more parts are hidden, smallest first, until that sum is large enough to
    publish.
    """
    published = sorted(part for part, numbers in parts.items() if is_publishable(numbers))
    published.sort(key=lambda part: sum(parts[part]), reverse=True)
    remainder = subtract(whole, (parts[part] for part in published))
    while any(remainder) and not is_publishable(remainder):
        remainder = total([remainder, parts[published.pop()]])
    return published
