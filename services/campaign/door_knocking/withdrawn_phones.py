"""Clears up after phones whose access an officer has withdrawn: their reports and their areas."""

from dataclasses import dataclass
from datetime import UTC, datetime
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
from services.campaign.door_knocking.device_void import DeviceDays, void_reports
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
class ClearUpRequest:
    """What to do about withdrawn phones, in a unit and the units below it.

    `voids_reports` voids what each phone has sent from the day of its `since`. `frees_areas`
    releases the areas that the phones have. With both, the areas that a phone has marked as done
    since then are free again too, because their doors must be knocked on again.
    """

    unit: UnitCode
    phones: Annotated[list[WithdrawnPhone], Length(1, MAX_PHONES)]
    voids_reports: bool
    frees_areas: bool


def clear_up(session: Session, tree: Tree, request: ClearUpRequest) -> DeviceVoidResponse:
    # Voiding comes first, because it locks areas, which are locked before their assignments.
    conversations = 0
    if request.voids_reports:
        periods = [
            DeviceDays(phone.subject, clock.day_of(phone.since), clock.today())
            for phone in request.phones
        ]
        conversations = void_reports(session, tree, request.unit, periods, "withdrawn")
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
