"""Tests that a void removes exactly what its row in the day's results shows."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date, datetime
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.progress import area_status
from services.campaign.conversations.corrections import correct_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.door_knocking import withdrawn_phones
from services.campaign.door_knocking.device_void import VoidedDay, list_voided_days, void_day
from services.campaign.door_knocking.results import DoorResultsResponse, door_results
from services.campaign.door_knocking.schemas import DeviceVoidRequest
from services.campaign.door_knocking.withdrawn_phones import ClearUpRequest, WithdrawnPhone
from services.campaign.known_members import MemberUnit
from tests.campaign.factories.conversations import make_conversation
from tests.campaign.factories.outbox import published_events
from tests.campaign.factories.visits import (
    DAY,
    HOUR,
    ON,
    START,
    log_batch,
    make_assigned_area,
    make_past_assignment,
    next_doors,
    submit_tally,
    tally_request,
    visit_request,
)

PHONE = "5d1c1f0e-7a53-4c0b-9d55-0c2f6f1b7e21"
NEXT_DAY = ON + DAY
EVENING = START + 3 * HOUR
SetClock = Callable[[datetime], None]

pytestmark = [pytest.mark.frozen(now=EVENING), pytest.mark.slow]


@pytest.fixture
def at(monkeypatch: pytest.MonkeyPatch) -> SetClock:
    return lambda instant: monkeypatch.setattr(clock, "now", lambda: instant)


def talk_elsewhere(database: Database, count: int, day: date = ON, by: str = PHONE) -> None:
    with database.transaction() as session:
        make_conversation(session, arena="workplace", held_on=day, count=count, logged_by=by)


def results(database: Database, day: date | None = ON) -> DoorResultsResponse:
    with database.read_only() as session:
        return door_results(session, load_tree(session), "1280", day)


def void_row(database: Database, shown: DoorResultsResponse, phone: str = PHONE) -> int:
    request = DeviceVoidRequest(
        unit="1280", logged_by=phone, on=shown.on, as_of=shown.as_of, reason="withdrawn"
    )
    with database.transaction() as session:
        return void_day(session, load_tree(session), request).conversations


def voided_in_events(database: Database) -> int:
    events = published_events(database)
    return sum(data["count"] for name, data in events if name == "conversation_voided")


def status_of(database: Database, area_id: UUID) -> str:
    with database.read_only() as session:
        query = select(area_status(clock.now())).select_from(Area).where(Area.id == area_id)
        return str(session.scalar(query))


def test_row_and_void_include_conversations_elsewhere(any_database: Database) -> None:
    area_id = make_assigned_area(any_database, assignee=PHONE)
    log_batch(any_database, *(visit_request(area_id, door, "conversation") for door in "ab"))
    talk_elsewhere(any_database, 6)

    shown = results(any_database)

    [row] = shown.reporters
    assert row.conversations == 8
    assert row.elsewhere == 6
    assert shown.conversations == 8
    assert shown.elsewhere == 6
    assert void_row(any_database, shown) == 8
    assert voided_in_events(any_database) == 8
    assert results(any_database).reporters == []


def test_members_conversations_elsewhere_are_in_no_row_and_stay(any_database: Database) -> None:
    member_id = uuid4()
    with any_database.transaction() as session:
        place = {"since": ON, "unit": "1280", "recorded_at": START}
        session.add(MemberUnit(member_id=member_id, event_id=uuid4(), **place))
        make_conversation(session, held_on=ON, count=2, logged_by=str(member_id))
    talk_elsewhere(any_database, 5, by=str(member_id))

    shown = results(any_database)

    assert shown.conversations == 2
    assert void_row(any_database, shown, str(member_id)) == 2
    assert voided_in_events(any_database) == 2


def test_day_with_only_conversations_elsewhere_can_be_reached(database: Database) -> None:
    talk_elsewhere(database, 4, ON - DAY)

    assert results(database, None).on == ON - DAY


def test_late_reports_go_with_their_own_day(database: Database, at: SetClock) -> None:
    visited = make_assigned_area(database, assignee=PHONE)
    tallied = make_assigned_area(database, 20, assignee=PHONE, mode="tally")
    talk_elsewhere(database, 4)
    at(EVENING + DAY)
    log_batch(database, visit_request(visited, "a", "conversation"))
    submit_tally(database, tallied, tally_request(conversation=1))
    log_batch(database, visit_request(visited, "b", "conversation", hours=23))
    talk_elsewhere(database, 9, NEXT_DAY)
    next_day = results(database, NEXT_DAY)

    assert void_row(database, results(database)) == 6

    assert voided_in_events(database) == 6
    assert results(database).reporters == []
    assert results(database, NEXT_DAY) == next_day
    assert next_day.conversations == 10


def test_reports_that_arrived_after_the_row_was_read_stay(database: Database, at: SetClock) -> None:
    area_id = make_assigned_area(database, assignee=PHONE)
    talk_elsewhere(database, 6)
    shown = results(database)
    at(EVENING + HOUR)
    log_batch(database, visit_request(area_id, "a", "conversation"))

    assert [void_row(database, shown) for _ in range(2)] == [6, 6]

    at(EVENING + 2 * HOUR)
    rest = results(database)
    assert rest.doors == 1
    assert rest.conversations == 1
    assert void_row(database, rest) == 1


def test_conversation_that_was_corrected_to_another_day_stays(database: Database) -> None:
    area_id = make_assigned_area(database, assignee=PHONE)
    log_batch(database, visit_request(area_id, "a", "conversation"))
    with database.transaction() as session:
        mistake = session.scalars(select(Conversation)).one()
        moved = from_attributes(ConversationRequest, mistake, id=uuid4(), held_on=ON - DAY)
        correct_conversation(session, load_tree(session), mistake.id, moved)

    assert void_row(database, results(database)) == 0

    assert results(database).doors == 0
    assert results(database, ON - DAY).conversations == 1


@pytest.mark.parametrize("state", ["held", "done", "done by the next phone"])
def test_voided_doors_can_be_handed_out_again(any_database: Database, state: str) -> None:
    held = {"ended_at": None, "end_reason": None}
    area_id = make_assigned_area(any_database, assignee=PHONE, **held)
    untouched_id = make_assigned_area(any_database, assignee=PHONE, **held)
    log_batch(any_database, visit_request(area_id, "a", "declined"))
    with any_database.transaction() as session:
        own = update(AreaAssignment).filter_by(area_id=area_id)
        ended = {"ended_at": START + 2 * HOUR, "end_reason": "released"}
        if state == "done":
            session.execute(own.values(**ended, release_reason="done"))
        elif state != "held":
            session.execute(own.values(**ended, release_reason="unfinished"))
            make_past_assignment(session, area_id, START + 2 * HOUR, **ended, release_reason="done")
    assert status_of(any_database, area_id) != "free"

    void_row(any_database, results(any_database))

    assert status_of(any_database, area_id) == "free"
    assert next_doors(any_database, area_id) == ["a"]
    assert status_of(any_database, untouched_id) == "assigned"


def test_withdrawal_voids_what_its_preview_counts(any_database: Database, at: SetClock) -> None:
    at(EVENING + DAY)
    talk_elsewhere(any_database, 2)  # It is from the canvass before, and arrives late.
    talk_elsewhere(any_database, 7, NEXT_DAY)
    void_row(any_database, results(any_database, NEXT_DAY))
    at(EVENING + DAY + HOUR)
    talk_elsewhere(any_database, 5, NEXT_DAY)
    phones = [WithdrawnPhone(subject=PHONE, since=START + DAY)]
    request = ClearUpRequest(unit="1280", phones=phones, voids_reports=True, frees_areas=True)

    with any_database.transaction() as session:
        tree = load_tree(session)
        preview = withdrawn_phones.preview(session, tree, request)
        answer = withdrawn_phones.clear_up(session, tree, replace(request, as_of=preview.as_of))

    assert preview.conversations == 5
    assert answer.conversations == 5
    assert results(any_database).conversations == 2


def test_phone_is_told_only_of_its_own_recent_voids(database: Database, at: SetClock) -> None:
    def voided_days(phone: str) -> list[VoidedDay]:
        with database.read_only() as session:
            return list_voided_days(session, phone)

    talk_elsewhere(database, 6)
    talk_elsewhere(database, 1, by="other")
    void_row(database, results(database))

    assert voided_days(PHONE) == [VoidedDay(day=ON, conversations=6)]
    assert voided_days("other") == []
    at(EVENING + 9 * DAY)
    assert voided_days(PHONE) == []
