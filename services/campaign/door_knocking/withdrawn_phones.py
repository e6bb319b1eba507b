"""Clears up after phones whose access an officer has withdrawn: their reports and their areas."""

from collections import defaultdict
from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Annotated

from marshmallow import ValidationError
from marshmallow.validate import Length
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import UnitCode
from services.campaign.areas.models import AreaAssignment
from services.campaign.door_knocking.day_reports import DayReports
from services.campaign.door_knocking.device_void import count_valid, count_voided, void_reports
from services.campaign.door_knocking.hand_outs import take_back_areas
from services.campaign.door_knocking.schemas import MAX_PHONES, DeviceVoidResponse, PhoneSubject
from services.campaign.fields import FIRST_INSTANT


@dataclass(frozen=True, kw_only=True)
class WithdrawnPhone:
    """A phone, and the time when it opened its link."""

    subject: PhoneSubject
    since: datetime

    def __post_init__(self) -> None:
        if not FIRST_INSTANT <= self.since <= clock.now():
            raise ValidationError("Use the time when the phone's access began.", "since")


@dataclass(frozen=True, kw_only=True)
class WithdrawnPhones:
    """Some phones, and their reports in a unit and the units below it.

    A phone's reports are its rows in `GET /door-results`, from the day of its `since` on.
    """

    unit: UnitCode
    phones: Annotated[list[WithdrawnPhone], Length(1, MAX_PHONES)]


@dataclass(frozen=True, kw_only=True)
class ClearUpPreview:
    """How many conversations the phones' reports have at the instant `as_of`."""

    conversations: int
    as_of: datetime


@dataclass(frozen=True, kw_only=True)
class ClearUpRequest(WithdrawnPhones):
    """What to do about withdrawn phones, in a unit and the units below it.

    `voids_reports` voids each phone's rows in `GET /door-results` from the day of its `since` on,
    which frees the areas of the voided doors. `frees_areas` releases all areas that the phones
    have. With both, every area that a phone has marked as done since then is free again too.

    A phone's present token is refused if its reports are voided now, or were in the last week.
    """

    voids_reports: bool
    frees_areas: bool
    as_of: datetime | None = None
    """The preview's instant. The response leaves out the conversations that were void by then."""


def preview(session: Session, tree: Tree, request: WithdrawnPhones) -> ClearUpPreview:
    now = clock.now()
    return ClearUpPreview(conversations=count_valid(session, _reports_of(tree, request)), as_of=now)


def _reports_of(tree: Tree, request: WithdrawnPhones) -> list[DayReports]:
    phones_by_day: defaultdict[date, list[str]] = defaultdict(list)
    for phone in request.phones:
        phones_by_day[clock.day_of(phone.since)].append(phone.subject)
    return [
        DayReports(tree, request.unit, first_day, clock.today(), phones)
        for first_day, phones in phones_by_day.items()
    ]


def clear_up(session: Session, tree: Tree, request: ClearUpRequest) -> DeviceVoidResponse:
    # Voiding comes first, because it locks areas, which are locked before their assignments.
    conversations = 0
    if request.voids_reports:
        reports = _reports_of(tree, request)
        void_reports(session, reports, "withdrawn")
        conversations = count_voided(session, reports, "withdrawn", request.as_of)
    if request.frees_areas:
        take_back_areas(session, tree, request.unit, [phone.subject for phone in request.phones])
    if request.frees_areas and request.voids_reports:
        _reopen_done_areas(session, tree, request)
    return DeviceVoidResponse(conversations=conversations)


def _reopen_done_areas(session: Session, tree: Tree, request: ClearUpRequest) -> None:
    since_by_phone = {phone.subject: phone.since.astimezone(UTC) for phone in request.phones}
    query = select(AreaAssignment).where(
        AreaAssignment.assignee.in_(since_by_phone),
        AreaAssignment.release_reason == "done",
        subtree_condition(AreaAssignment.unit, tree, request.unit),
    )
    for assignment in session.scalars(query.order_by(AreaAssignment.id).with_for_update()):
        if assignment.ended_at and assignment.ended_at >= since_by_phone[assignment.assignee]:
            # An area is done only while an assignment has the reason `done`.
            assignment.release_reason = "mistake"
