"""Tests for door-knocking progress per area and per unit."""

from infra.database import Database
from infra.domain.organisation import units
from services.campaign.areas.models import Area
from services.campaign.areas.progress_reports import rounds_of_area, unit_progress
from services.campaign.areas.schemas import RoundResponse, UnitProgressResponse
from tests.campaign.factories.visits import (
    DAY,
    START,
    log_batch,
    make_area_with_doors,
    make_assigned_area,
    make_past_assignment,
    visit_request,
)


def sums(database: Database, unit: str) -> UnitProgressResponse:
    """Return the combined progress of the unit's areas."""
    with database.read_only() as session:
        return unit_progress(session, units.load_tree(session), unit)


def test_progress_shows_fraction_of_doors_visited_per_round(database: Database) -> None:
    with database.transaction() as session:
        area_id = make_area_with_doors(session, 3, current=2)
        make_past_assignment(session, area_id)
        make_past_assignment(session, area_id, START + DAY, round=2)
    log_batch(
        database,
        visit_request(area_id, "a", "conversation"),
        visit_request(area_id, "b", "no_answer"),
    )
    log_batch(database, visit_request(area_id, "a", "declined", 25))

    with database.read_only() as session:
        rounds = rounds_of_area(session, area_id)

    first = RoundResponse(round=1, doors=2, reached=1, conversations=1, share=0.6667)
    second = RoundResponse(round=2, doors=1, reached=1, conversations=0, share=0.3333)
    assert rounds == [first, second]


def test_visited_fraction_never_exceeds_one_after_area_shrinks(database: Database) -> None:
    area_id = make_assigned_area(database, 2)
    log_batch(database, *(visit_request(area_id, name, "declined") for name in "ab"))

    with database.transaction() as session:
        for number, share in ((1, 1.0), (None, None)):
            session.get_one(Area, area_id).door_count = number
            assert rounds_of_area(session, area_id)[0].share == share


def test_progress_is_summed_over_unit_and_its_descendants(database: Database) -> None:
    with database.transaction() as session:
        areas = [
            make_area_with_doors(session, 4, unit) for unit in ("1280", "1280", "1281", "0180")
        ]
        for area_id in areas:
            make_past_assignment(session, area_id)
    log_batch(database, *(visit_request(area_id, "a", "conversation") for area_id in areas[1:]))

    def done(doors: int, share: float) -> list[RoundResponse]:
        return [
            RoundResponse(round=1, doors=doors, reached=doors, conversations=doors, share=share)
        ]

    expected: dict[str, tuple[int, int, list[RoundResponse]]] = {
        "SE": (4, 16, done(3, 0.1875)),
        "skane": (3, 12, done(2, 0.1667)),
        "1280": (2, 8, done(1, 0.125)),
        "stockholms-lan": (1, 4, done(1, 0.25)),
        "0181": (0, 0, []),
    }
    for unit, (number, total, rounds) in expected.items():
        assert sums(database, unit) == UnitProgressResponse(
            unit=unit,
            areas=number,
            free=number,
            assigned=0,
            done=0,
            uncounted=0,
            door_count=total,
            doors_left=total - sum(round_total.doors for round_total in rounds),
            share=rounds[0].share if rounds else None,
            rounds=rounds,
        )
