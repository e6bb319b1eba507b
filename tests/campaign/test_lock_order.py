"""Tests which locks the routes take, and in which order.

SQLite has no such locks, so the tests record the requests for them.
"""

from collections.abc import Iterator
from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy import Select, event
from sqlalchemy.orm import ORMExecuteState, Session

from infra.localisation import clock
from infra.validation.schema import EmptyRequest
from services.campaign import member_merges
from services.campaign.activities import schemas
from services.campaign.activities.edits.schemas import (
    SeriesCancelRequest,
    SeriesChange,
    UndoRequest,
)
from services.campaign.activities.series import SeriesRequest
from services.campaign.activities.signups.schemas import SignupRequest
from services.campaign.annual_plans.conferences import ConferenceRequest
from services.campaign.areas.imports import AreaImportRequest, AreaImportVoidRequest
from services.campaign.areas.schemas import AreaAssignmentRequest, AreaChange, CampaignAreasRequest
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import CorrectionRequest, VoidRequest
from services.campaign.door_knocking.schemas import DeviceVoidRequest
from services.campaign.door_knocking.withdrawn_phones import ClearUpRequest, WithdrawnPhone
from services.campaign.proposals import models as proposal_models
from services.campaign.proposals.schemas import ProposalDraftRequest
from services.campaign.service import CampaignService
from tests.campaign.factories.activities import NOW, activity_request
from tests.campaign.factories.organisation import ANNA
from tests.campaign.factories.proposals import propose_at_door
from tests.campaign.factories.visits import (
    make_area_with_doors,
    make_past_assignment,
    submit_visits,
    visit_request,
)

CANCEL = schemas.ActivityCancelRequest(reason="weather")
CHANGE = schemas.ActivityChange(capacity=5)


@pytest.fixture
def locks(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[str]]:
    """The locks taken so far: `merges`, a table for one row, or `sorted` and a table."""
    locks: list[str] = []

    def record(state: ORMExecuteState) -> None:
        if isinstance(state.statement, Select) and "FOR UPDATE" in (sql := str(state.statement)):
            table = state.statement.get_final_froms()[0]
            locks.append(f"sorted {table}" if "ORDER BY" in sql else str(table))

    monkeypatch.setattr(member_merges, "advisory_lock", lambda *_, **__: locks.append("merges"))
    event.listen(Session, "do_orm_execute", record)
    yield locks
    event.remove(Session, "do_orm_execute", record)


@pytest.mark.frozen(now=NOW)
@pytest.mark.parametrize(
    ("operation", "body"),
    [
        ("change_activity", CHANGE),
        ("cancel_activity", CANCEL),
        ("restore_activity", schemas.ActivityRestoreRequest()),
        ("record_attendance", schemas.AttendanceRequest(member_ids=[ANNA])),
        ("void_attendance", schemas.AttendanceVoidRequest()),
        ("sign_up", SignupRequest(member_id=ANNA)),
        ("attend_conference", ConferenceRequest(units=["1280"])),
    ],
)
def test_activity_route_locks_merges_before_the_activity(
    service: CampaignService, locks: list[str], operation: str, body: object
) -> None:
    request = activity_request(unit="SE", kind="conference", starts_at=NOW)
    service.plan_activity(request)

    getattr(service, operation)(request.id, body)

    assert locks == ["merges", "activity"]


@pytest.mark.frozen(now=NOW)
def test_cancel_signup_locks_merges_before_the_activity(
    service: CampaignService, locks: list[str]
) -> None:
    activity = activity_request()
    signup = SignupRequest(member_id=ANNA)
    service.plan_activity(activity)
    service.sign_up(activity.id, signup)
    locks.clear()

    service.cancel_signup(activity.id, signup.id, EmptyRequest())

    assert locks == ["merges", "activity"]


@pytest.mark.parametrize("operation", ["change_series", "cancel_series", "revert_series"])
def test_series_route_locks_no_date_ahead_of_the_others(
    service: CampaignService, locks: list[str], operation: str
) -> None:
    request = SeriesRequest(**vars(activity_request()), every="week", count=3)
    service.plan_series(request)
    earlier = SeriesChange(title="Förut")
    service.change_series(request.id, earlier)
    bodies = {
        "change_series": SeriesChange(title="Ny"),
        "cancel_series": SeriesCancelRequest(reason="weather"),
        "revert_series": UndoRequest(edit_id=earlier.edit_id),
    }
    locks.clear()

    getattr(service, operation)(request.id, bodies[operation])

    assert list(dict.fromkeys(locks)) == ["merges", "sorted activity"]


@pytest.mark.frozen(now=NOW)
@pytest.mark.parametrize(
    ("operation", "body", "first"),
    [
        ("assign_area", AreaAssignmentRequest(assignee="1", until=NOW + timedelta(1)), "merges"),
        ("change_area", AreaChange(name="Norr"), "unit"),
    ],
)
def test_area_route_takes_wider_lock_before_the_area(
    service: CampaignService, locks: list[str], operation: str, body: object, first: str
) -> None:
    with service.database.transaction() as session:
        area_id = make_area_with_doors(session, 10)
    locks.clear()

    getattr(service, operation)(area_id, body)

    assert locks[:2] == [first, "area"]


@pytest.mark.parametrize("operation", ["void_conversation", "correct_conversation"])
def test_report_from_a_door_is_locked_after_its_area(
    service: CampaignService, locks: list[str], operation: str
) -> None:
    with service.database.transaction() as session:
        area_id = make_area_with_doors(session, 10)
        make_past_assignment(session, area_id)
        submit_visits(session, [visit_request(area_id, "1.1.1", "conversation")])
        report = session.query(Conversation).one()
    correction = CorrectionRequest(id=uuid4(), unit="1280", arena="door", held_on=report.held_on)
    body = VoidRequest() if operation == "void_conversation" else correction
    locks.clear()

    getattr(service, operation)(report.id, body)

    assert list(dict.fromkeys(locks))[:3] == ["merges", "sorted area", "conversation"]


def test_new_draft_is_locked_before_its_proposals(
    service: CampaignService, locks: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    with service.database.transaction() as session:
        request = ProposalDraftRequest(ids=[propose_at_door(session)], unit="1280", question="Vad?")
    monkeypatch.setattr(proposal_models, "advisory_lock", lambda *_: locks.append("proposals"))
    locks.clear()

    service.draft_from_proposals(request)

    assert locks == ["consultation", "proposals"]


@pytest.mark.parametrize(
    ("operation", "body", "wider"),
    [
        ("import_areas", AreaImportRequest(unit="1280", areas=[]), ["merges", "unit"]),
        ("void_area_import", AreaImportVoidRequest(unit="1280", area_ids=[]), ["merges", "unit"]),
        ("choose_campaign_areas", CampaignAreasRequest(unit="1280", moves=[]), ["merges"]),
    ],
)
def test_many_areas_are_locked_in_order_after_the_wider_locks(
    service: CampaignService, locks: list[str], operation: str, body: object, wider: list[str]
) -> None:
    getattr(service, operation)(body)

    assert locks[: len(wider) + 1] == [*wider, "sorted area"]


def test_voiding_a_phone_locks_areas_before_reports(
    service: CampaignService, locks: list[str]
) -> None:
    request = DeviceVoidRequest(unit="1280", logged_by="lost", on=clock.today())

    service.void_device_reports(request)

    order = ["merges", "sorted area", "sorted conversation", "sorted area_assignment"]
    assert list(dict.fromkeys(locks)) == order


def test_clearing_up_locks_areas_before_reports_and_assignments(
    service: CampaignService, locks: list[str]
) -> None:
    phones = [WithdrawnPhone(subject="lost", since=clock.now())]
    request = ClearUpRequest(unit="1280", phones=phones, voids_reports=True, frees_areas=True)

    service.clear_up_after_phones(request)

    order = ["merges", "sorted area", "sorted conversation", "sorted area_assignment"]
    assert list(dict.fromkeys(locks)) == order
