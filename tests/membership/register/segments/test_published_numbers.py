"""Tests which counts are published, for which districts, and when they are updated."""

import json
from uuid import uuid4

from sqlalchemy.orm import Session

from infra.domain.cell_suppression import Numbers
from infra.domain.organisation.units import load_tree
from infra.events import outbox
from infra.localisation import clock
from services.membership.register.segments.elected_members import office_holders
from services.membership.register.segments.published_numbers import (
    Cell,
    Publication,
    PublishedNumbers,
    SegmentCounted,
)
from services.membership.roles.nominations import Holders

EARLIER = Cell("earlier", "union_active")
RECRUITED = Cell("recruited", "union_active")
NumbersByDistrict = dict[str, Numbers]


def counted(
    earlier: NumbersByDistrict, recruited: NumbersByDistrict | None = None
) -> dict[Cell, NumbersByDistrict]:
    """Build the input for `Publication.update` from the counts, adding district totals."""
    cells = {EARLIER: earlier, RECRUITED: recruited or {}}
    everybody: dict[Cell, NumbersByDistrict] = {
        Cell(cell.population, ""): {code: (sum(parts),) for code, parts in numbers.items()}
        for cell, numbers in cells.items()
    }
    return everybody | cells


def test_published_district_numbers_can_be_stored_and_reloaded() -> None:
    publication = Publication()
    publication.update(counted({"a": (600, 600), "b": (300, 600)}))

    stored = Publication(PublishedNumbers(**row) for row in publication.rows())

    assert stored.sums("a", EARLIER) == (600, 600)


def test_suppressed_count_stays_suppressed_when_new_recruits_join() -> None:
    publication = Publication()
    publication.update(counted({"a": (4, 20)}))

    publication.update(counted({"a": (5, 20)}, recruited={"a": (24, 24)}))

    assert publication.sums("SE", RECRUITED) == (24, 24)
    assert publication.sums("SE", EARLIER) == ()


def test_large_district_with_small_segment_is_not_published_separately() -> None:
    numbers = {"a": (600, 600), "b": (4, 1200), "c": (600, 600)}
    publication = Publication(
        PublishedNumbers(**EARLIER._asdict(), district=code, alone=code == "a", numbers=list(parts))
        for code, parts in numbers.items()
    )

    publication.update(counted(numbers))

    assert publication.sums("a", EARLIER) == (600, 600)
    assert publication.sums("b", EARLIER) == publication.sums("c", EARLIER) == ()


def test_count_is_suppressed_if_its_increase_reveals_union_membership() -> None:
    """A count is only suppressed up to 4, so an attacker knows that it was at most 4.

    If ten members then join and 14 is published, all ten must be trade union members.
    """
    for current, published in (((14, 18), ()), ((13, 19), (13, 19))):
        publication = Publication()
        publication.update(counted({"a": (4, 18)}))

        publication.update(counted({"a": current}))

        assert publication.sums("SE", EARLIER) == published


def test_recruits_count_as_earlier_members_in_new_year() -> None:
    publication = Publication()
    publication.update(counted({"a": (30, 70)}, recruited={"a": (10, 20), "b": (6, 9)}))

    publication.begin_year()

    assert publication.sums("SE", EARLIER) == (46, 99)
    assert ("SE", "union_active", 46) in publication.counts()


def party_row(population: str, segment: str, *numbers: int) -> PublishedNumbers:
    """Return the row of a district that is published only as part of the party."""
    return PublishedNumbers(
        population=population, segment=segment, district="a", alone=False, numbers=list(numbers)
    )


def test_each_segment_is_published_as_total_and_as_recruits() -> None:
    sizes = {"young": (100, 10), "union_active": (200, 20), "union_official": (50, 5)}
    publication = Publication(
        party_row(population, segment, count, 1000)
        for segment, counts in sizes.items()
        for population, count in zip(("earlier", "recruited"), counts, strict=True)
    )

    assert {segment: count for _, segment, count in publication.counts()} == {
        "young": 110,
        "young_recruited": 10,
        "union_active": 220,
        "union_active_recruited": 20,
        "union_official": 55,
        "union_official_recruited": 5,
        "union_unknown": 2000,
        "union_unknown_recruited": 1000,
    }


def test_segment_counted_has_its_unit_as_subject() -> None:
    event = SegmentCounted(unit="skane", on=clock.today(), segment="young", count=5)

    assert json.loads(outbox.encode(event, uuid4(), clock.now()))["subject"] == "unit/skane"


def test_office_holders_are_counted_live_with_published_shares(session: Session) -> None:
    """Nobody holds an elected office any longer, but the shares stay until the next count."""
    for segment, count in {"young": 10, "union_active": 20, "women": 30}.items():
        session.add(party_row("holders", segment, count, 50 - count))
    session.add(party_row("holders", "gender_unknown", 3))

    holders = office_holders(session, load_tree(session), "SE")

    assert holders == Holders(
        members=0, young=0.2, union=0.4, women=0.6, age_unknown=None, gender_unknown=3
    )
