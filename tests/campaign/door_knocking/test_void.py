"""Tests that voiding a visit or tally reverts the area, campaign and goal totals.

A *visit* reports the outcome at one door, and a *tally* reports only how many doors had each
outcome. To *void* a report is to withdraw it, so that it no longer counts. A *round* is one pass
through an area, in which each door counts once. A door is *reached* if somebody opened it.

Conversations are counted in two places, which must agree: in the campaign's progress
(`in_campaign`), and in the published events from which goals are counted (`in_events`).

A *device* is a volunteer's phone. An officer can void all that one device reported for one day.
"""

from datetime import date
from typing import NamedTuple
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.conversations.corrections import correct_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.use_cases import log_conversation
from services.campaign.door_knocking.device_void import void_day
from services.campaign.door_knocking.schemas import DeviceVoidRequest
from services.campaign.door_knocking.tallies import Tally
from services.campaign.door_knocking.void import (
    lock_report,
    void_conversation_and_visit,
    void_tally,
)
from services.campaign.door_knocking.withdrawn_phones import (
    ClearUpRequest,
    WithdrawnPhone,
    clear_up,
)
from tests.campaign.factories.campaigns import make_campaign, todays_report
from tests.campaign.factories.outbox import published_events
from tests.campaign.factories.visits import (
    DAY,
    ON,
    START,
    ConversationTotals,
    DoorState,
    RoundTotal,
    conversation_totals,
    door_states,
    log_batch,
    make_assigned_area,
    next_doors,
    round_totals,
    submit_tally,
    tally_request,
    visit_request,
    void_visit,
)

pytestmark = [pytest.mark.frozen(now=START + DAY / 6), pytest.mark.slow]

TODAY = ON  # The day at which the clock is frozen.
MALMO = "1280"  # A branch in the district of Skåne. Every area in this file lies in Malmö.
STOCKHOLM = "0180"  # A branch in another district.

EMPTY_ROUND = RoundTotal(round=1, doors=0, reached=0, conversations=0)
ROUND_WITH_ONE_CONVERSATION = RoundTotal(round=1, doors=1, reached=1, conversations=1)


@pytest.fixture
def campaign_id(database: Database) -> UUID:
    """Create a party-wide campaign."""
    with database.transaction() as session:
        return make_campaign(session, starts_on=date(2026, 1, 1))


def test_voiding_latest_visit_restores_the_earlier_outcome(
    database: Database, campaign_id: UUID
) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    earlier = visit_request(area_id, door="a", outcome="return_later", hours=1)
    latest = visit_request(area_id, door="a", outcome="conversation", hours=2)
    log_batch(database, earlier, latest)
    assert round_totals(database, area_id) == [ROUND_WITH_ONE_CONVERSATION]
    assert next_doors(database, area_id) == []

    void_visit(database, latest.id)
    void_visit(database, latest.id)  # A retry must not subtract twice.

    assert round_totals(database, area_id) == [
        RoundTotal(round=1, doors=1, reached=1, conversations=0)
    ]
    assert door_states(database, area_id) == {
        "a": DoorState(position=1, round=1, outcome="return_later")
    }
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=0, in_events=0
    )


def test_door_whose_visits_are_all_voided_can_be_visited_again(
    database: Database, campaign_id: UUID
) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    earlier = visit_request(area_id, door="a", outcome="return_later", hours=1)
    latest = visit_request(area_id, door="a", outcome="conversation", hours=2)
    log_batch(database, earlier, latest)

    # Void both visits. Sending a voided visit again does not bring it back.
    void_visit(database, latest.id)
    [is_resent_visit_new] = log_batch(database, latest)
    assert is_resent_visit_new is False
    void_visit(database, earlier.id)
    assert round_totals(database, area_id) == [EMPTY_ROUND]
    unvisited = DoorState(position=1, round=0, outcome=None)  # The first round is number 1.
    assert door_states(database, area_id) == {"a": unvisited}

    # Visit the door again.
    next_visit = visit_request(area_id, door="a", outcome="conversation", hours=3)
    [is_next_visit_new] = log_batch(database, next_visit)
    assert is_next_visit_new is True
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=1, in_events=1
    )


def test_each_voided_visit_is_published_once_with_its_outcome(
    database: Database, campaign_id: UUID
) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    earlier = visit_request(area_id, door="a", outcome="return_later", hours=1)
    latest = visit_request(area_id, door="a", outcome="conversation", hours=2)
    log_batch(database, earlier, latest)

    void_visit(database, latest.id)
    void_visit(database, latest.id)  # A retry must not publish another event.
    void_visit(database, earlier.id)

    voided_counts = [
        {"conversation": event["conversation"], "return_later": event["return_later"]}
        for name, event in published_events(database)
        if name == "visits_voided"
    ]
    assert voided_counts == [
        {"conversation": 1, "return_later": 0},
        {"conversation": 0, "return_later": 1},
    ]


def test_visit_is_voided_together_with_its_conversation(
    database: Database, campaign_id: UUID
) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    log_batch(database, visit_request(area_id, door="a", outcome="conversation"))

    with database.transaction() as session:
        conversation_id = session.scalars(select(Conversation.id)).one()
        void_conversation_and_visit(session, conversation_id, "mistake")

    assert round_totals(database, area_id) == [EMPTY_ROUND]
    assert next_doors(database, area_id) == ["a"]
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=0, in_events=0
    )


def test_corrected_conversation_is_voided_together_with_its_visit(
    database: Database, campaign_id: UUID
) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    sent = visit_request(area_id, door="a", outcome="conversation")
    log_batch(database, sent)

    # The visit counted as one conversation, which is corrected to two.
    with database.transaction() as session:
        mistake = session.scalars(select(Conversation)).one()
        report = todays_report(count=2, held_on=mistake.held_on, campaign_id=campaign_id)
        correct_conversation(session, units.load_tree(session), mistake.id, report)

    assert round_totals(database, area_id) == [
        RoundTotal(round=1, doors=1, reached=1, conversations=2)
    ]
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=2, in_events=2
    )

    void_visit(database, sent.id)

    assert round_totals(database, area_id) == [EMPTY_ROUND]
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=0, in_events=0
    )


def test_voiding_tally_reverts_totals(database: Database, campaign_id: UUID) -> None:
    area_id = make_assigned_area(database, number=1000, mode="tally", campaign_id=campaign_id)
    valid = tally_request(no_answer=4, declined=3, return_later=2, conversation=2)
    mistake = tally_request(conversation=700)
    for request in (valid, mistake):
        submit_tally(database, area_id, request)
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=702, in_events=702
    )

    for _ in range(2):  # A retry must not subtract twice.
        with database.transaction() as session:
            stored, _ = lock_report(session, Tally, mistake.id)
            void_tally(session, stored, None)

    # Only the valid tally remains: 11 doors, of which all but the 4 without an answer opened.
    assert round_totals(database, area_id) == [
        RoundTotal(round=1, doors=11, reached=7, conversations=2)
    ]
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=2, in_events=2
    )
    assert submit_tally(database, area_id, mistake).is_new is False


class DeviceAreas(NamedTuple):
    with_visit: UUID
    with_tally: UUID


def report_conversation(database: Database, campaign_id: UUID, device: str, unit: str) -> None:
    """Report one conversation today, outside any area."""
    report = todays_report(
        id=uuid4(), unit=unit, held_on=TODAY, campaign_id=campaign_id, logged_by=device
    )
    with database.transaction() as session:
        log_conversation(session, units.load_tree(session), report)


def report_three_conversations(database: Database, campaign_id: UUID, device: str) -> DeviceAreas:
    """Send one report of each kind from Malmö today: a visit, a tally and a conversation report."""
    areas = DeviceAreas(
        with_visit=make_assigned_area(database, assignee=device, campaign_id=campaign_id),
        with_tally=make_assigned_area(
            database, mode="tally", assignee=device, campaign_id=campaign_id
        ),
    )
    log_batch(database, visit_request(areas.with_visit, door="a", outcome="conversation"))
    submit_tally(database, areas.with_tally, tally_request(conversation=1))
    report_conversation(database, campaign_id, device, unit=MALMO)
    return areas


def void_device_in_skane(database: Database, device: str, day: date) -> int:
    """Void what the device reported in Skåne on a day. Return how many conversations."""
    request = DeviceVoidRequest(unit="skane", logged_by=device, on=day, reason="withdrawn")
    with database.transaction() as session:
        return void_day(session, units.load_tree(session), request).conversations


def test_voiding_device_reverts_each_kind_of_report_once(
    database: Database, campaign_id: UUID
) -> None:
    areas = report_three_conversations(database, campaign_id, device="lost")

    first_try = void_device_in_skane(database, "lost", TODAY)
    retry = void_device_in_skane(database, "lost", TODAY)

    assert first_try == 3
    assert retry == 3
    assert round_totals(database, areas.with_visit) == [EMPTY_ROUND]
    assert round_totals(database, areas.with_tally) == [EMPTY_ROUND]
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=0, in_events=0
    )


def test_voiding_device_is_limited_to_given_day(database: Database, campaign_id: UUID) -> None:
    report_three_conversations(database, campaign_id, device="lost")

    voided = void_device_in_skane(database, "lost", TODAY - DAY)

    assert voided == 0
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=3, in_events=3
    )


def test_voiding_device_is_limited_to_given_device(database: Database, campaign_id: UUID) -> None:
    report_three_conversations(database, campaign_id, device="lost")
    other_areas = report_three_conversations(database, campaign_id, device="other")
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=6, in_events=6
    )

    voided = void_device_in_skane(database, "lost", TODAY)

    assert voided == 3
    assert round_totals(database, other_areas.with_visit) == [ROUND_WITH_ONE_CONVERSATION]
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=3, in_events=3
    )


def test_voiding_device_is_limited_to_given_district(database: Database, campaign_id: UUID) -> None:
    report_three_conversations(database, campaign_id, device="lost")
    report_conversation(database, campaign_id, device="lost", unit=STOCKHOLM)

    voided = void_device_in_skane(database, "lost", TODAY)

    assert voided == 3
    assert conversation_totals(database, campaign_id) == ConversationTotals(
        in_campaign=1, in_events=1
    )


@pytest.mark.parametrize(("voids_reports", "left"), [(True, 3), (False, 9)])
def test_clearing_up_voids_the_reports_of_every_withdrawn_phone(
    database: Database, campaign_id: UUID, voids_reports: bool, left: int
) -> None:
    for device in ("lost", "stolen", "other"):
        report_three_conversations(database, campaign_id, device)
    phones = [
        WithdrawnPhone(subject="lost", since=clock.now() - 2 * DAY),
        WithdrawnPhone(subject="stolen", since=clock.now()),
    ]
    request = ClearUpRequest(
        unit="skane", phones=phones, voids_reports=voids_reports, frees_areas=True
    )

    for _ in range(2):
        with database.transaction() as session:
            assert clear_up(session, units.load_tree(session), request).conversations == 9 - left

    assert conversation_totals(database, campaign_id) == ConversationTotals(left, left)
