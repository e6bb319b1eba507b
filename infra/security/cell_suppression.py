"""Small-cell suppression: statistics leave out small groups, also those that a total reveals."""

from collections.abc import Callable, Iterable, Mapping

MIN_PEOPLE = 5
"""The minimum size of a group whose numbers may be published."""

MIN_PANEL_ANSWERS = 10
"""The minimum number of member panel answers whose results may be published."""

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
    """Return the names of the parts that can be published, largest first.

    A caller can subtract the published parts from the whole. More parts are therefore suppressed,
    smallest first, until the remainder is publishable or empty. The whole must be publishable.
    """
    published = sorted(part for part, numbers in parts.items() if is_publishable(numbers))
    published.sort(key=lambda part: sum(parts[part]), reverse=True)
    remainder = subtract(whole, (parts[part] for part in published))
    while any(remainder) and not is_publishable(remainder):
        remainder = total([remainder, parts[published.pop()]])
    return published
