"""Tests for logging tallies, the daily outcome counts of an area."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from infra.core.errors import Conflict
from infra.database import Database
from infra.localisation import clock
from tests.campaign.factories.visits import (
    DAY,
    HOUR,
    START,
    invalid_tally_fields,
    log_batch,
    make_area_with_doors,
    make_assigned_area,
    make_past_assignment,
    published_conversations,
    published_visit_counts,
    round_totals,
    submit_tally,
    tally_request,
    visit_request,
)


def test_replayed_tally_is_counted_and_published_once(database: Database) -> None:
    area_id = make_assigned_area(database, 10, mode="tally", round=2)
    request = tally_request()

    stored = submit_tally(database, area_id, request)
    again = submit_tally(database, area_id, request)

    assert stored.is_new is True
    assert again.is_new is False
    assert stored.value.id == request.id
    assert again.value.round == 2
    assert published_visit_counts(database, area_id) == [("2026-03-02", 4, 3, 2, 1)]
    assert round_totals(database, area_id) == [(2, 10, 6, 1)]
    (report,) = published_conversations(database)
    assert report["count"] == 1
    assert report["arena"] == "door"
    assert report["held_on"] == "2026-03-02"
    with pytest.raises(Conflict):
        submit_tally(database, area_id, replace(request, declined=5))


def test_tallies_in_same_round_are_summed(database: Database) -> None:
    area_id = make_assigned_area(database, 10, mode="tally")
    submit_tally(database, area_id, tally_request())
    submit_tally(database, area_id, tally_request(on=date(2026, 3, 3), conversation=0))

    assert round_totals(database, area_id) == [(1, 19, 11, 1)]
    assert len(published_conversations(database)) == 1


def test_large_tally_is_split_into_several_conversation_reports(database: Database) -> None:
    area_id = make_assigned_area(database, 2000, mode="tally")

    submit_tally(database, area_id, tally_request(conversation=1001))

    assert [report["count"] for report in published_conversations(database)] == [500, 500, 1]
    assert round_totals(database, area_id) == [(1, 1010, 1006, 1001)]


def test_tally_and_visit_are_each_rejected_in_wrong_mode(database: Database) -> None:
    visited = make_assigned_area(database)
    counted = make_assigned_area(database, mode="tally")

    assert invalid_tally_fields(database, visited) == {"on"}
    assert log_batch(database, visit_request(counted, "a", "declined")) == [{"visited_at"}]
    assert (
        published_visit_counts(database, visited) == published_visit_counts(database, counted) == []
    )


def test_tally_cannot_be_dated_outside_its_assignment(
    database: Database,
) -> None:
    with database.transaction() as session:
        area_id = make_area_with_doors(session, 10)
        make_past_assignment(session, area_id, ended_at=START + HOUR)
        # A tally assignment follows on the same day and ends at midnight in Stockholm.
        ended = START + 7 * HOUR
        canvass = make_past_assignment(
            session, area_id, START + 2 * HOUR, mode="tally", ended_at=ended
        )

    assert submit_tally(database, area_id, tally_request()).value.assignment_id == canvass
    assert invalid_tally_fields(database, area_id, on=date(2026, 3, 1)) == {"on"}
    assert invalid_tally_fields(database, area_id, on=date(2026, 3, 3)) == {"on"}


def test_tally_with_invalid_date_unit_or_count_is_rejected(
    database: Database,
) -> None:
    with database.transaction() as session:
        closed = make_area_with_doors(session, unit="0181")
        make_past_assignment(session, closed, mode="tally")
    area_id = make_assigned_area(
        database, 5, mode="tally", until=clock.now() + 2 * DAY, ended_at=None
    )
    tomorrow = clock.today() + timedelta(days=1)

    assert invalid_tally_fields(database, area_id, on=tomorrow) == {"on"}
    assert invalid_tally_fields(database, closed) == {"on"}
    assert invalid_tally_fields(database, area_id, declined=6, conversation=7) == {
        "declined",
        "conversation",
    }
    assert round_totals(database, area_id) == []
