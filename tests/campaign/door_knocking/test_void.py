"""Tests that voiding a visit or tally reverts the area, campaign and goal totals."""

from collections import Counter
from datetime import date
from typing import Any, NamedTuple
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from services.campaign.conversations.corrections import correct_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import CorrectionRequest
from services.campaign.conversations.use_cases import log_conversation
from services.campaign.door_knocking.device_void import (
    list_areas_of_device,
    void_in_area,
    void_remaining_conversations,
)
from services.campaign.door_knocking.schemas import DeviceVoidRequest
from services.campaign.door_knocking.tallies import Tally
from services.campaign.door_knocking.void import (
    lock_report,
    void_conversation_and_visit,
    void_tally,
)
from tests.campaign.factories.campaigns import make_campaign, todays_report
from tests.campaign.factories.outbox import published_events
from tests.campaign.factories.visits import (
    DAY,
    START,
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


@pytest.fixture
def campaign_id(database: Database) -> UUID:
    """Create a party-wide campaign."""
    with database.transaction() as session:
        return make_campaign(session, starts_on=date(2026, 1, 1))


def test_voiding_visit_reverts_totals_and_door_state(database: Database, campaign_id: UUID) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    first = visit_request(area_id, "a", "return_later")
    last = visit_request(area_id, "a", "conversation", 2)
    log_batch(database, first, last)
    assert round_totals(database, area_id) == [(1, 1, 1, 1)]
    assert next_doors(database, area_id) == []

    for _ in range(2):
        void_visit(database, last.id)

    assert round_totals(database, area_id) == [(1, 1, 1, 0)]
    assert door_states(database, area_id) == {"a": (1, 1, "return_later")}
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 0
    assert totals.in_events == 0
    assert log_batch(database, last) == [False]
    void_visit(database, first.id)
    assert round_totals(database, area_id) == [(1, 0, 0, 0)]
    assert door_states(database, area_id) == {"a": (1, 0, None)}
    assert log_batch(database, visit_request(area_id, "a", "conversation", 3)) == [True]
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 1
    assert totals.in_events == 1
    voided = [data for name, data in published_events(database) if name == "visits_voided"]
    assert [(event["conversation"], event["return_later"]) for event in voided] == [(1, 0), (0, 1)]


def test_visit_is_voided_together_with_its_conversation(
    database: Database, campaign_id: UUID
) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    log_batch(database, visit_request(area_id, "a", "conversation"))

    with database.transaction() as session:
        conversation_id = session.scalars(select(Conversation.id)).one()
        void_conversation_and_visit(session, conversation_id, "mistake")

    assert round_totals(database, area_id) == [(1, 0, 0, 0)]
    assert next_doors(database, area_id) == ["a"]
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 0
    assert totals.in_events == 0


def test_corrected_conversation_is_voided_together_with_its_visit(
    database: Database, campaign_id: UUID
) -> None:
    area_id = make_assigned_area(database, campaign_id=campaign_id)
    sent = visit_request(area_id, "a", "conversation")
    log_batch(database, sent)

    with database.transaction() as session:
        mistake = session.scalars(select(Conversation)).one()
        report = todays_report(held_on=mistake.held_on, campaign_id=campaign_id)
        correction = CorrectionRequest(**vars(report))
        correct_conversation(session, units.load_tree(session), mistake.id, correction)

    assert round_totals(database, area_id) == [(1, 1, 1, 1)]
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 1
    assert totals.in_events == 1
    void_visit(database, sent.id)
    assert round_totals(database, area_id) == [(1, 0, 0, 0)]
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 0
    assert totals.in_events == 0


def test_voiding_tally_reverts_totals(database: Database, campaign_id: UUID) -> None:
    area_id = make_assigned_area(database, 1000, mode="tally", campaign_id=campaign_id)
    valid = tally_request(conversation=2)
    mistake = tally_request(conversation=700)
    for request in (valid, mistake):
        submit_tally(database, area_id, request)
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 702
    assert totals.in_events == 702

    for _ in range(2):
        with database.transaction() as session:
            stored, area = lock_report(session, Tally, mistake.id)
            void_tally(session, area, stored, None)

    assert round_totals(database, area_id) == [(1, 11, 7, 2)]
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 2
    assert totals.in_events == 2
    assert submit_tally(database, area_id, mistake).is_new is False


class Voided(NamedTuple):
    in_areas: Counter[str]
    conversations: int


def test_bulk_voiding_is_limited_to_given_device_and_day(
    database: Database, campaign_id: UUID
) -> None:
    lost: Any = {"assignee": "lost", "campaign_id": campaign_id}
    visited = make_assigned_area(database, **lost)
    counted = make_assigned_area(database, mode="tally", **lost)
    other = make_assigned_area(database, assignee="kept", campaign_id=campaign_id)
    log_batch(
        database, *(visit_request(area_id, "a", "conversation") for area_id in (visited, other))
    )
    submit_tally(database, counted, tally_request())
    with database.transaction() as session:
        for unit, logger in (("1280", "lost"), ("0180", "lost"), ("1280", "kept")):
            report = todays_report(
                id=uuid4(),
                unit=unit,
                held_on=clock.today(),
                campaign_id=campaign_id,
                logged_by=logger,
            )
            log_conversation(session, units.load_tree(session), report)
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 6
    assert totals.in_events == 6

    def void_all(reported_on: date) -> Voided:
        request = DeviceVoidRequest(
            unit="skane", logged_by="lost", reported_on=reported_on, reason="withdrawn"
        )
        with database.transaction() as session:
            tree = units.load_tree(session)
            area_ids = list_areas_of_device(session, tree, request)
            voided = sum(
                (void_in_area(session, area_id, request) for area_id in area_ids), Counter()
            )
            return Voided(
                in_areas=voided,
                conversations=void_remaining_conversations(session, tree, request, 50),
            )

    other_day = void_all(date(2026, 3, 1))
    assert other_day.in_areas == Counter()
    assert other_day.conversations == 0
    first = void_all(date(2026, 3, 2))
    assert first.in_areas == Counter(visits=1, tallies=1)
    assert first.conversations == 1
    again = void_all(date(2026, 3, 2))
    assert again.in_areas == Counter()
    assert again.conversations == 0
    totals = conversation_totals(database, campaign_id)
    assert totals.in_campaign == 3
    assert totals.in_events == 3
    assert [round_totals(database, area_id) for area_id in (visited, counted, other)] == [
        [(1, 0, 0, 0)],
        [(1, 0, 0, 0)],
        [(1, 1, 1, 1)],
    ]
