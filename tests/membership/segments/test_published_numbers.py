"""Tests which districts are published separately, and when counts are updated."""

from infra.security.cell_suppression import Numbers
from services.membership.segments.published_numbers import (
    Cell,
    Place,
    Publication,
    PublishedNumbers,
)

EARLIER, RECRUITED = Cell("earlier", "union_active"), Cell("recruited", "union_active")
NumbersByPlace = dict[Place, Numbers]


def district(code: str, in_union: int, others: int, branches: int = 6) -> NumbersByPlace:
    """Return counts for a district whose branches all have the same numbers."""
    return {Place(code, f"{code}{n}"): (in_union, others) for n in range(branches)}


def counted(
    earlier: NumbersByPlace, recruited: NumbersByPlace | None = None
) -> dict[Cell, NumbersByPlace]:
    """Return the cells of a daily run: the given counts plus each place's total."""
    cells = {EARLIER: earlier, RECRUITED: recruited or {}}
    everybody: dict[Cell, NumbersByPlace] = {
        Cell(cell.population, ""): {place: (sum(parts),) for place, parts in numbers.items()}
        for cell, numbers in cells.items()
    }
    return everybody | cells


def test_separately_published_district_survives_storage_round_trip() -> None:
    publication = Publication()
    publication.update(counted(district("a", 100, 100) | district("b", 50, 100)))

    stored = Publication(PublishedNumbers(**row) for row in publication.rows())

    assert stored.sums("a", EARLIER) == (600, 600)


def test_new_recruits_do_not_trigger_publishing_earlier_members() -> None:
    publication = Publication()
    # Each part is large, but a caller may know the members of three branches.
    earlier = district("a", 6, 6, branches=3)

    publication.update(counted(earlier, recruited=district("a", 4, 4)))

    assert publication.sums("SE", RECRUITED) == (24, 24)
    assert publication.sums("SE", EARLIER) == ()


def test_large_district_with_small_segment_is_not_published_separately() -> None:
    numbers = district("a", 100, 100) | district("b", 0, 200) | district("c", 100, 100)
    publication = Publication(
        PublishedNumbers(
            **EARLIER._asdict(), **place._asdict(), alone=place.district == "a", numbers=list(parts)
        )
        for place, parts in numbers.items()
    )

    publication.update(counted(numbers))

    assert publication.sums("a", EARLIER) == (600, 600)
    assert publication.sums("b", EARLIER) == publication.sums("c", EARLIER) == ()
