"""Tests that events from other services fulfil or reopen a unit's commitments."""

from dataclasses import replace
from datetime import date
from itertools import permutations
from uuid import uuid4

import pytest

from infra.database import Database
from infra.domain.organisation.commitments import CATALOGUE
from infra.domain.organisation.units import load_tree
from infra.events.event import Event
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.organisation.activity_counts import HeldActivityData, HeldData
from services.membership.organisation.commitment_publication import publish_commitments
from services.membership.organisation.commitments import (
    CommitmentsQuery,
    fulfil_commitment,
    list_commitments,
)
from services.membership.organisation.entrypoints import OrganisationEntrypoints
from services.membership.organisation.support import (
    SupportAgreementRequest,
    create_support_agreement,
)
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from services.membership.welcome.entrypoints import WelcomeEntrypoints
from services.membership.welcome.onboarding_events import CompletedData
from tests.conftest import System
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import STARTED, create_role, role_request
from tests.membership.factories.members import seed_member
from tests.support.branches import unused_branch
from tests.support.process import eventually

DAY = date(2025, 3, 1)
LATER = date(2025, 9, 1)
YEAR_AFTER = date(2026, 2, 1)
HANDLERS = {
    "campaign.conversation_logged.v1": OrganisationEntrypoints.count_conversations,
    "campaign.conversation_voided.v1": OrganisationEntrypoints.take_back_conversations,
    "campaign.activity_held.v1": OrganisationEntrypoints.count_activities,
    "campaign.conference_attended.v1": OrganisationEntrypoints.count_attendance,
    "training.course_completed.v1": WelcomeEntrypoints.follow_courses,
    "training.course_completion_voided.v1": WelcomeEntrypoints.follow_voided_courses,
}


def received_event(event_type: str, data: object, day: date = DAY) -> Event[object]:
    """Build an event that was published on the given day."""
    source = event_type.split(".", maxsplit=1)[0]
    time = f"{day}T10:00:00Z"
    return Event(uuid4(), source, event_type, time, data, 1, "epoch")


def conversation_logged(unit: str = "0001", day: date = DAY) -> Event[object]:
    return received_event("campaign.conversation_logged.v1", HeldData(unit=unit, held_on=day), day)


def conversation_voided(unit: str = "0001", day: date = DAY) -> Event[object]:
    return received_event("campaign.conversation_voided.v1", HeldData(unit=unit, held_on=day), day)


def activity_held(unit: str, kind: str, *, is_open: bool = True) -> Event[object]:
    return received_event(
        "campaign.activity_held.v1",
        HeldActivityData(unit=unit, held_on=DAY, kind=kind, open=is_open),
    )


def course_completed_in(unit: str, kind: str) -> Event[object]:
    return received_event(
        "training.course_completed.v1",
        CompletedData(unit=unit, completed_on=DAY, kind=kind, member_id=uuid4()),
    )


def handle(database: Database, *events: Event[object]) -> None:
    for event in events:
        with database.transaction() as session:
            HANDLERS[event.type](None, session, [event])


def fulfilled_on(database: Database, unit: str, key: str, year: int = 2025) -> date | None:
    with database.read_only() as session:
        query = CommitmentsQuery(unit=unit, year=None, reform=None)
        listed = list_commitments(session, load_tree(session), query, year)
    (found,) = [commitment for commitment in listed if commitment.key == key and commitment.own]
    return found.fulfilled_on


@pytest.mark.parametrize(
    ("unit", "key", "event"),
    [
        ("0001", "campaign.run", conversation_logged()),
        ("0001", "digital.use", conversation_logged()),
        ("0001", "planning.open_activity", activity_held("0001", "theme_meeting")),
        (
            "0001",
            "planning.attend_conference",
            received_event("campaign.conference_attended.v1", HeldData(unit="0001", held_on=DAY)),
        ),
        ("SE", "planning.conference", activity_held("SE", "conference")),
        ("0001", "union.activity", activity_held("0001", "union_meeting", is_open=False)),
        ("norr", "union.district_meetings", activity_held("norr", "union_meeting")),
        ("SE", "union.national_meetings", activity_held("SE", "union_meeting")),
        ("norr", "union.education", course_completed_in("norr", "union_political")),
        ("norr", "digital.train", course_completed_in("norr", "digital_tools")),
        ("norr", "campaign.train", course_completed_in("norr", "conversation_campaign")),
        ("SE", "campaign.academy", course_completed_in("SE", "academy")),
    ],
)
def test_event_fulfils_matching_commitment(
    small_database: Database, unit: str, key: str, event: Event[object]
) -> None:
    assert fulfilled_on(small_database, unit, key) is None

    handle(small_database, event)

    assert fulfilled_on(small_database, unit, key) == DAY
    following = None if CATALOGUE[key].yearly else DAY
    assert fulfilled_on(small_database, unit, key, 2026) == following


@pytest.mark.parametrize(
    ("unit", "key", "event"),
    [
        ("0002", "campaign.run", conversation_logged()),
        (
            "0001",
            "planning.open_activity",
            activity_held("0001", "decision_meeting", is_open=False),
        ),
        ("0001", "union.activity", activity_held("0001", "theme_meeting")),
        ("SE", "campaign.academy", course_completed_in("norr", "academy")),
    ],
)
def test_non_matching_event_does_not_fulfil_commitment(
    small_database: Database, unit: str, key: str, event: Event[object]
) -> None:
    handle(small_database, event)

    assert fulfilled_on(small_database, unit, key) is None


def test_commitment_is_reopened_when_all_conversations_are_voided(small_database: Database) -> None:
    handle(
        small_database,
        conversation_logged(),
        conversation_logged(),
        conversation_logged(day=LATER),
        conversation_logged(day=YEAR_AFTER),
        conversation_voided(),
    )
    assert fulfilled_on(small_database, "0001", "campaign.run") == DAY

    handle(small_database, conversation_voided())
    assert fulfilled_on(small_database, "0001", "campaign.run") == LATER

    handle(small_database, conversation_voided(day=LATER))
    assert fulfilled_on(small_database, "0001", "campaign.run") is None
    assert fulfilled_on(small_database, "0001", "campaign.run", 2026) == YEAR_AFTER


def test_voided_course_completion_does_not_fulfil_commitment(small_database: Database) -> None:
    data = course_completed_in("SE", "academy").data
    handle(small_database, received_event("training.course_completed.v1", data))
    handle(small_database, received_event("training.course_completion_voided.v1", data))
    assert fulfilled_on(small_database, "SE", "campaign.academy") is None


@pytest.mark.slow
def test_fulfilment_does_not_depend_on_event_order(small_database: Database) -> None:
    orders = list(
        permutations(
            [conversation_logged, conversation_logged, conversation_voided, conversation_voided]
        )
    )
    for number, order in enumerate(orders):
        day = DAY.replace(year=1900 + number)
        handle(small_database, *(make_event(day=day) for make_event in order))
        assert fulfilled_on(small_database, "0001", "campaign.run", day.year) is None
        handle(small_database, conversation_logged(day=day))
        assert fulfilled_on(small_database, "0001", "campaign.run", day.year) == day


def test_manually_fulfilled_commitment_stays_fulfilled_when_conversation_is_voided(
    small_database: Database,
) -> None:
    with small_database.transaction() as session:
        fulfil_commitment(session, load_tree(session), "0001", "campaign.run", LATER)

    handle(small_database, conversation_logged())
    assert fulfilled_on(small_database, "0001", "campaign.run") == DAY

    handle(small_database, conversation_voided())
    assert fulfilled_on(small_database, "0001", "campaign.run") == LATER


@pytest.mark.parametrize(
    ("role", "key"),
    [
        ("programme_officer", "planning.programme_officer"),
        ("union_leader", "union.appoint_leaders"),
        ("volunteer_campaign", "organise.delegate_roles"),
    ],
)
def test_commitment_is_fulfilled_while_required_role_is_filled(
    database: Database, vault: Vault, role: str, key: str
) -> None:
    requests = [role_request(seed_member(database, vault), role=role) for _ in "ab"]
    assert fulfilled_on(database, "1280", key) is None

    held_roles = [create_role(database, request).value for request in requests]
    for held_role in held_roles:
        assert fulfilled_on(database, "1280", key) == STARTED
        with database.transaction() as session:
            end_role(session, locked(session, HeldRole, held_role.id), LATER)

    assert fulfilled_on(database, "1280", key) is None
    assert fulfilled_on(database, "1280", key, 2024) == STARTED


def test_support_agreement_by_district_fulfils_commitment_on_weak_areas(
    small_database: Database, vault: Vault
) -> None:
    request = SupportAgreementRequest(
        id=uuid4(), unit="0001", agreed_on=DAY, until=LATER, text=None
    )
    of_branch = replace(request, id=uuid4())
    with small_database.transaction() as session:
        create_support_agreement(
            session, load_tree(session), of_branch, vault, lambda unit: unit == "0001"
        )
    assert fulfilled_on(small_database, "norr", "organise.weak_areas") is None

    for _ in range(2):
        with small_database.transaction() as session:
            create_support_agreement(session, load_tree(session), request, vault, allow_all_units)

    assert fulfilled_on(small_database, "norr", "organise.weak_areas") == DAY
    assert fulfilled_on(small_database, "syd", "organise.weak_areas") is None


def test_conversation_fulfils_commitment_until_voided(system: System) -> None:
    unit = unused_branch()
    key = "campaign.run"

    def is_fulfilled() -> bool:
        path = f"/commitments?unit={unit}&year=2025&reform=campaign"
        items = system.call("GET", "membership", path).json()["items"]
        return (
            next(commitment["fulfilled_on"] for commitment in items if commitment["key"] == key)
            is not None
        )

    assert not is_fulfilled()
    report = {"unit": unit, "arena": "door", "held_on": "2025-03-01", "count": 3}
    made = system.call("POST", "campaign", "/conversations", report)
    eventually(is_fulfilled, "the conversation fulfils")
    void = f"/conversations/{made.json()['id']}/void"
    assert system.call("POST", "campaign", void, {"reason": "mistake"}).ok
    eventually(lambda: not is_fulfilled(), "the void undoes it")


def test_second_conversation_on_same_day_publishes_nothing(
    small_database: Database,
) -> None:
    def wakes(event: Event[object]) -> bool:
        handle(small_database, event)
        with small_database.transaction() as session:
            return publish_commitments(session)

    assert [wakes(conversation_logged()) for _ in range(2)] == [True, False]
    assert all(
        map(
            wakes,
            (
                conversation_logged(day=LATER),
                conversation_voided(),
                conversation_voided(),
                conversation_logged(),
            ),
        )
    )
