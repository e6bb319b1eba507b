"""Property test: replays and voids keep all conversation totals consistent.

It compares the totals of the area, the campaign and the published events.
"""

from collections import defaultdict
from collections.abc import Iterator
from datetime import date
from pathlib import Path
from uuid import UUID

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from infra.database import Database
from services.campaign.areas.models import OUTCOMES, Area
from services.campaign.door_knocking.schemas import VisitRequest
from tests.campaign.factories.campaigns import make_campaign
from tests.campaign.factories.databases import sqlite_database
from tests.campaign.factories.visits import (
    DAY,
    START,
    conversation_totals,
    door_states,
    log_batch,
    make_assigned_area,
    make_past_assignment,
    next_doors,
    round_totals,
    visit_request,
    void_visit,
)
from tests.support.example_counts import examples

pytestmark = pytest.mark.slow

DOORS = "abc"
ACTIONS = st.lists(
    st.one_of(
        st.tuples(st.just("visit"), st.integers(0, 5), st.sampled_from(OUTCOMES)),
        st.tuples(st.sampled_from(["repeat", "void", "hand out"]), st.integers(0, 5), st.none()),
    ),
    min_size=2,
    max_size=12,
)


@pytest.fixture(scope="module")
def shared_database(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Database]:
    """Yield a shared campaign database. Each example creates its own area."""
    database = sqlite_database(Path(tmp_path_factory.mktemp("campaign")))
    yield database
    database.close()


class Canvass:
    """Sends visits to one area and tracks which of them should count."""

    def __init__(self, database: Database) -> None:
        self.database = database
        with database.transaction() as session:
            self.campaign_id = make_campaign(session, starts_on=date(2026, 1, 1))
        self.area_id = make_assigned_area(database, len(DOORS), campaign_id=self.campaign_id)
        self.round = 1
        self.sent: list[VisitRequest] = []
        self.valid: dict[UUID, tuple[int, str, str]] = {}

    def visit(self, number: int, outcome: str) -> None:
        """Log a visit in the current round, or in an earlier one to simulate a late report."""
        door = DOORS[number % len(DOORS)]
        round_number = 1 + number % self.round
        hours = 24 * (round_number - 1) + 1 + len(self.sent) / 60
        request = visit_request(self.area_id, door, outcome, hours)
        (result,) = log_batch(self.database, request)
        spoken = (round_number, door, "conversation") in self.valid.values()
        assert result == ({"door"} if spoken and outcome == "conversation" else True)
        if result is True:
            self.sent.append(request)
            self.valid[request.id] = (round_number, door, outcome)

    def repeat(self, number: int) -> None:
        assert log_batch(self.database, self.sent[number % len(self.sent)]) == [False]

    def void(self, number: int) -> None:
        request = self.sent[number % len(self.sent)]
        void_visit(self.database, request.id)
        self.valid.pop(request.id, None)

    def hand_out(self) -> None:
        """Start the next round, one day after the previous one."""
        with self.database.transaction() as session:
            session.get_one(Area, self.area_id).round += 1
            since = START + self.round * DAY
            self.round += 1
            make_past_assignment(
                session, self.area_id, since, round=self.round, campaign_id=self.campaign_id
            )

    def expected(self) -> list[tuple[int, ...]]:
        """Return the expected (round, doors, reached, conversations) for each visited round."""
        outcomes: defaultdict[tuple[int, str], set[str]] = defaultdict(set)
        for round_number, door, outcome in self.valid.values():
            outcomes[round_number, door].add(outcome)
        totals = []
        for number in range(1, self.round + 1):
            doors = [
                door_outcomes
                for (of_round, _), door_outcomes in outcomes.items()
                if of_round == number
            ]
            reached = sum(door_outcomes != {"no_answer"} for door_outcomes in doors)
            totals.append((number, len(doors), reached, sum("conversation" in e for e in doors)))
        return [round_total for round_total in totals if round_total[1]]


@pytest.mark.property_test
@given(actions=ACTIONS)
@settings(max_examples=examples(60), suppress_health_check=[HealthCheck.too_slow], deadline=None)
def test_conversation_totals_stay_consistent_after_replays_and_voids(
    shared_database: Database, actions: list[tuple[str, int, str | None]]
) -> None:
    canvass = Canvass(shared_database)
    before = conversation_totals(shared_database, canvass.campaign_id)
    for action, number, outcome in actions:
        if outcome is not None:
            canvass.visit(number, outcome)
        elif action == "hand out":
            canvass.hand_out()
        elif canvass.sent:
            (canvass.repeat if action == "repeat" else canvass.void)(number)

    expected = canvass.expected()
    spoken = sum(round_total[-1] for round_total in expected)
    after = conversation_totals(shared_database, canvass.campaign_id)
    assert [
        round_total
        for round_total in round_totals(shared_database, canvass.area_id)
        if round_total[1]
    ] == expected
    assert after.in_campaign == spoken
    assert after.in_events - before.in_events == spoken
    visited = {door for number, door, _ in canvass.valid.values() if number == canvass.round}
    assert door_states(shared_database, canvass.area_id).keys() - visited <= {
        *next_doors(shared_database, canvass.area_id)
    }
