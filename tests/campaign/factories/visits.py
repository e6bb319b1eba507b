"""Sample data and helpers for the visit tests."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any, NamedTuple
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.database import Created, Database
from infra.database.idempotent_create import CreateResult
from infra.domain.organisation import units
from services.campaign.areas.doors import list_next_doors
from services.campaign.areas.models import OUTCOMES, Area, AreaAssignment, Door, Visit
from services.campaign.areas.progress_reports import rounds_of_area
from services.campaign.areas.schemas import AreaRequest, GeoPolygon
from services.campaign.areas.summaries import area_summaries, get_area_summary
from services.campaign.areas.use_cases import create_area
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.campaign_progress import campaign_progress
from services.campaign.door_knocking.schemas import TallyRequest, VisitRequest
from services.campaign.door_knocking.tallies import Tally, log_tally
from services.campaign.door_knocking.visits import log_visits
from services.campaign.door_knocking.void import lock_report, void_visits
from tests.campaign.factories.outbox import published_events

Row = dict[str, Any]

START = datetime(2026, 3, 2, 16, tzinfo=UTC)
"""The default start time of the one-day sample assignments."""

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
SQUARE = GeoPolygon(
    type="Polygon",
    coordinates=[[[13.0, 55.59], [13.02, 55.59], [13.02, 55.6], [13.0, 55.6], [13.0, 55.59]]],
)
ON = date(2026, 3, 2)


def make_area_with_doors(
    session: Session,
    number: int = 5,
    unit: str = "1280",
    current: int = 1,
    campaign_id: UUID | None = None,
) -> UUID:
    """Create an area whose door count is `number`, and return the area's id.

    Only the count is stored. The area's door list is empty until a test lists or visits a door.
    The `current` argument is the door-knocking round that the area is in.
    """
    request = AreaRequest(
        id=uuid4(),
        unit="1280",
        name="Rosengård",
        polygon=SQUARE,
        door_count=number,
        entrances=[],
        exclusive=False,
        campaign_id=campaign_id,
        mode="tally",
    )
    create_area(session, units.load_tree(session), request)
    made = session.get_one(Area, request.id)
    # Set these directly to simulate a later round, or a unit that has since closed.
    made.unit = unit
    made.round = current
    session.flush()
    return made.id


def make_past_assignment(
    session: Session, area_id: UUID, since: datetime = START, **changes: Any
) -> UUID:
    """Add an expired one-day assignment to the area and return its id."""
    defaults: Row = {
        "id": uuid4(),
        "area_id": area_id,
        "unit": session.get_one(Area, area_id).unit,
        "assignee": "7",
        "mode": "visits",
        "round": 1,
        "assigned_at": since,
        "until": since + DAY,
        "ended_at": since + DAY,
        "end_reason": "expired",
    }
    assignment = AreaAssignment(**(defaults | changes))
    session.add(assignment)
    session.flush()
    return assignment.id


def make_assigned_area(database: Database, number: int = 5, **changes: Any) -> UUID:
    """Create an area whose door count is `number`, assign it at `START`, and return its id.

    `changes` overrides fields of the assignment, such as `mode` or `campaign_id`, not of the area.
    """
    with database.transaction() as session:
        area_id = make_area_with_doors(session, number)
        make_past_assignment(session, area_id, **changes)
    return area_id


def visit_request(
    area_id: UUID, door: str, outcome: str, hours: float = 1, **changes: Any
) -> VisitRequest:
    """Build a request for a visit made the given number of hours after `START`."""
    request = VisitRequest(
        id=uuid4(),
        area_id=area_id,
        assignment_id=None,
        door=door,
        visited_at=START + hours * HOUR,
        outcome=outcome,
        topics=[],
    )
    return replace(request, **changes)


def submit_visits(session: Session, requests: Sequence[VisitRequest]) -> list[CreateResult[Visit]]:
    """Lock the areas and log the visits, as the route does."""
    areas = area_summaries(session, {request.area_id for request in requests}, lock=True)
    return log_visits(session, units.load_tree(session), areas, requests)


def log_batch(database: Database, *requests: VisitRequest) -> list[Any]:
    """Log the visits as one batch, and return one result per visit.

    A new visit gives True, and an already stored visit gives False. A rejected visit gives the set
    of invalid field names.
    """
    with database.transaction() as session:
        outcomes = submit_visits(session, requests)
    return [
        outcome.created if outcome.problem is None else set(outcome.problem.errors)
        for outcome in outcomes
    ]


class DoorState(NamedTuple):
    """A door's position in the door list, from 1, and the round and outcome of its latest visit.

    A door with no visit, or only voided visits, has round 0 and no outcome.
    """

    position: int | None
    round: int
    outcome: str | None


def door_states(database: Database, area_id: UUID) -> dict[str, DoorState]:
    """Return the state of each door in the area, keyed by door reference."""
    query = select(Door).where(Door.area_id == area_id).order_by(Door.ordinal)
    with database.read_only() as session:
        return {
            door.reference: DoorState(door.ordinal, door.round, door.outcome)
            for door in session.scalars(query)
        }


def next_doors(database: Database, area_id: UUID, limit: int = 100) -> list[str]:
    """Return the references of the next doors to visit."""
    with database.read_only() as session:
        items = list_next_doors(session, get_area_summary(session, area_id), limit)
        return [door.reference for door in items]


class RoundTotal(NamedTuple):
    """The doors knocked on in one round, the doors that opened, and the conversations held."""

    round: int
    doors: int
    reached: int
    conversations: int


def round_totals(database: Database, area_id: UUID) -> list[RoundTotal]:
    """Return the area's totals for each round."""
    with database.read_only() as session:
        rounds = rounds_of_area(session, area_id)
    return [
        RoundTotal(total.round, total.doors, total.reached, total.conversations) for total in rounds
    ]


def published_visit_counts(
    database: Database, area_id: UUID
) -> list[tuple[str, int, int, int, int]]:
    """Return one tuple for each `visits_logged` event of the area.

    The tuple holds the date, followed by one visit count for each outcome in `OUTCOMES`.
    """
    items = [data for name, data in published_events(database) if name == "visits_logged"]
    return [
        (data["visited_on"], *(data[name] for name in OUTCOMES))
        for data in items
        if data["area_id"] == str(area_id)
    ]


def published_conversations(database: Database) -> list[Row]:
    """Return the data of all `conversation_logged` events."""
    return [data for name, data in published_events(database) if name == "conversation_logged"]


def tally_request(**changes: Any) -> TallyRequest:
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


def submit_tally(database: Database, area_id: UUID, request: TallyRequest) -> Created[Tally]:
    """Lock the area and log the tally, as the route does."""
    with database.transaction() as session:
        summary = get_area_summary(session, area_id, lock=True)
        return log_tally(session, units.load_tree(session), summary, request)


def invalid_tally_fields(database: Database, area_id: UUID, **changes: Any) -> set[str]:
    """Assert that the request raises Invalid, and return the invalid fields."""
    with pytest.raises(Invalid) as problem:
        submit_tally(database, area_id, tally_request(**changes))
    return set(problem.value.errors)


def void_visit(database: Database, visit_id: UUID) -> None:
    """Lock and void a visit, as the route does."""
    with database.transaction() as session:
        stored, area = lock_report(session, Visit, visit_id)
        void_visits(session, {area.id: area}, [stored], "mistake")


class ConversationTotals(NamedTuple):
    in_campaign: int
    in_events: int


def conversation_totals(database: Database, campaign_id: UUID) -> ConversationTotals:
    """Count the conversations in the campaign's progress, and in the published events."""
    with database.read_only() as session:
        tree = units.load_tree(session)
        campaign = session.get_one(Campaign, campaign_id)
        progress = campaign_progress(session, tree, campaign, "SE")
    sums: Counter[str] = Counter()
    for name, data in published_events(database):
        sums[name] += data.get("count", 0)
    return ConversationTotals(
        in_campaign=progress.conversations,
        in_events=sums["conversation_logged"] - sums["conversation_voided"],
    )
