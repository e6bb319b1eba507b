"""Tests for logging tallies, the daily outcome counts of an area."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra import clock
from infra.database import Database
from infra.errors import Conflict, Invalid
from infra.organisation import units
from services.campaign.areas.households import get_area_summary
from services.campaign.visits.models import Tally
from services.campaign.visits.schemas import TallyRequest
from services.campaign.visits.tallies import log_tally
from tests.campaign.visits.sample_visits import (
    DAY,
    HOUR,
    START,
    area,
    assign,
    assigned,
    logged,
    made,
    published,
    reported,
    rounds,
    visit,
)

ON = date(2026, 3, 2)


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    """Yield a campaign database with the sample units."""
    database = made(tmp_path)
    yield database
    database.close()


def tally(**changes: Any) -> TallyRequest:
    """Build a tally request."""
    request = TallyRequest(
        id=uuid4(),
        assignment_id=None,
        on=ON,
        no_answer=4,
        declined=3,
        return_later=2,
        conversation=1,
        topics=[],
    )
    return replace(request, **changes)


def log(database: Database, area_id: UUID, request: TallyRequest) -> tuple[Tally, bool]:
    """Lock the area and log the tally, as the route does."""
    with database.transaction() as session:
        summary = get_area_summary(session, area_id, lock=True)
        return log_tally(session, units.load_tree(session), summary, request)


def refused(database: Database, area_id: UUID, **changes: Any) -> set[str]:
    """Assert that the request raises Invalid, and return the invalid fields."""
    with pytest.raises(Invalid) as problem:
        log(database, area_id, tally(**changes))
    return set(problem.value.errors)


def test_replayed_tally_is_counted_and_published_once(database: Database) -> None:
    area_id = assigned(database, 10, mode="tally", round=2)
    request = tally()

    stored, new = log(database, area_id, request)
    again, second = log(database, area_id, request)

    assert (new, second, stored.id, again.round) == (True, False, request.id, 2)
    assert published(database, area_id) == [("2026-03-02", 4, 3, 2, 1)]
    assert rounds(database, area_id) == [(2, 10, 6, 1)]
    (report,) = reported(database)
    assert (report["count"], report["arena"], report["held_on"]) == (1, "door", "2026-03-02")
    with pytest.raises(Conflict):
        log(database, area_id, replace(request, declined=5))


def test_tallies_in_same_round_are_summed(database: Database) -> None:
    area_id = assigned(database, 10, mode="tally")
    log(database, area_id, tally())
    log(database, area_id, tally(on=date(2026, 3, 3), conversation=0))

    assert rounds(database, area_id) == [(1, 19, 11, 1)]
    assert len(reported(database)) == 1


def test_large_tally_is_split_into_several_conversation_reports(database: Database) -> None:
    area_id = assigned(database, 2000, mode="tally")

    log(database, area_id, tally(conversation=1001))

    assert [report["count"] for report in reported(database)] == [500, 500, 1]
    assert rounds(database, area_id) == [(1, 1010, 1006, 1001)]


def test_report_kind_must_match_assignment_mode(database: Database) -> None:
    visited, counted = assigned(database), assigned(database, mode="tally")

    assert refused(database, visited) == {"on"}
    assert logged(database, visit(counted, "a", "declined")) == [{"visited_at"}]
    assert published(database, visited) == published(database, counted) == []


def test_tally_requires_tally_assignment_on_its_date(
    database: Database,
) -> None:
    with database.transaction() as session:
        area_id = area(session, 10)
        assign(session, area_id, ended_at=START + HOUR)
        # A tally assignment follows on the same day and ends at midnight in Stockholm.
        ended = START + 7 * HOUR
        evening = assign(session, area_id, START + 2 * HOUR, mode="tally", ended_at=ended)

    assert log(database, area_id, tally())[0].assignment_id == evening
    assert refused(database, area_id, on=date(2026, 3, 1)) == {"on"}
    assert refused(database, area_id, on=date(2026, 3, 3)) == {"on"}


def test_tally_rejects_future_date_closed_unit_and_excess_doors(
    database: Database,
) -> None:
    with database.transaction() as session:
        closed = area(session, unit="0181")
        assign(session, closed, mode="tally")
    area_id = assigned(database, 5, mode="tally", until=clock.now() + 2 * DAY, ended_at=None)
    tomorrow = clock.today() + timedelta(days=1)

    assert refused(database, area_id, on=tomorrow) == {"on"}
    assert refused(database, closed) == {"on"}
    assert refused(database, area_id, declined=6, conversation=7) == {"declined", "conversation"}
    assert rounds(database, area_id) == []
