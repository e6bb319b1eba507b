"""Voids what volunteers' phones, here called devices, have reported for certain days.

The areas with a voided door become free, so that their doors can be knocked on again.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, exists, func, or_, select, tuple_
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas.assignments import release_assignments
from services.campaign.areas.models import AreaAssignment, Visit
from services.campaign.areas.queries import active_assignment_condition
from services.campaign.areas.summaries import area_summaries
from services.campaign.conversations.corrections import void_conversations
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.permissions import lock_phone
from services.campaign.door_knocking.day_reports import DayReports
from services.campaign.door_knocking.schemas import DeviceVoidRequest, DeviceVoidResponse
from services.campaign.door_knocking.tallies import Tally
from services.campaign.door_knocking.void import void_doors_of_tally, void_doors_of_visits

NOTICE_PERIOD = timedelta(days=8)
"""How long after a day a phone is told about its voids. That outlasts the time for late reports."""


@dataclass(frozen=True, kw_only=True)
class VoidedDay:
    """How many of a phone's conversations on a day have been voided as `withdrawn`, in all."""

    day: date
    conversations: int


def void_day(session: Session, tree: Tree, request: DeviceVoidRequest) -> DeviceVoidResponse:
    """Void a device's row in a day's results."""
    row = DayReports(
        tree,
        request.unit,
        request.on,
        request.on,
        [request.logged_by],
        request.as_of,
        request.canvass_started_at,
    )
    void_reports(session, [row], request.reason)
    conversations = count_voided(session, [row], request.reason, request.as_of)
    return DeviceVoidResponse(conversations=conversations)


def void_reports(session: Session, selections: Sequence[DayReports], reason: str | None) -> None:
    """Void the selected visits, tallies and conversation reports, and no others."""
    phones = {phone for selection in selections for phone in selection.reporters or ()}
    # Wait for the reports that are being stored, so that they are voided too.
    for phone in sorted(phones):
        lock_phone(session, phone)
    conversations_condition = _conversations_condition(selections)

    def find_doors(model: type[Visit | Tally]) -> Sequence[Any]:
        query = select(model, AreaAssignment.area_id).where(
            AreaAssignment.id == model.assignment_id,
            or_(*(selection.doors_condition(model) for selection in selections)),
            model.voided_at.is_(None),
        )
        return session.execute(query.execution_options(populate_existing=True)).all()

    area_ids = {
        *(area_id for _, area_id in [*find_doors(Visit), *find_doors(Tally)]),
        *session.scalars(select(Conversation.area_id).where(conversations_condition).distinct()),
    }
    areas = area_summaries(session, [area_id for area_id in area_ids if area_id], lock=True)
    # Read again under the locks. A phone may have begun on another area, which is not locked.
    visits = [visit for visit, area_id in find_doors(Visit) if area_id in areas]
    tallies = [tally for tally, area_id in find_doors(Tally) if area_id in areas]
    locked_condition = Conversation.area_id.is_(None) | Conversation.area_id.in_(areas)

    # A door's conversation is not voided with it, since a correction may have moved it to another
    # day or reporter.
    void_conversations(session, conversations_condition & locked_condition, reason)
    void_doors_of_visits(session, areas, visits)
    for tally in tallies:
        void_doors_of_tally(session, tally)
    _free_areas(session, {report.assignment_id for report in [*visits, *tallies]}, phones)


def _free_areas(session: Session, voided_ids: Collection[UUID], phones: Collection[str]) -> None:
    """End the assignments that have voided doors, and let nobody's "done" stand in their rounds.

    A phone's own list of doors is wrong after a void, so it cannot keep such an area.
    """
    now = clock.now()
    area_round = (AreaAssignment.area_id, AreaAssignment.round)
    rounds = session.execute(select(*area_round).where(AreaAssignment.id.in_(voided_ids))).all()
    done_condition = tuple_(*area_round).in_(rounds) & (AreaAssignment.release_reason == "done")
    # This locks all areas that the phones hold, in order, as a withdrawal goes on to release them.
    held_condition = AreaAssignment.assignee.in_(phones) & active_assignment_condition(now)
    query = select(AreaAssignment).where(done_condition | held_condition)
    query = query.order_by(AreaAssignment.id).execution_options(populate_existing=True)
    to_release = []
    for assignment in session.scalars(query.with_for_update()).all():
        is_done = assignment.release_reason == "done"
        if assignment.id in voided_ids:
            assignment.release_reason = "mistake"
            if not is_done:
                to_release.append(assignment)
        elif is_done:
            assignment.release_reason = "unfinished"
    release_assignments(session, to_release, now)


def count_valid(session: Session, selections: Sequence[DayReports]) -> int:
    """Return how many conversations a void of the selections would remove."""
    return _sum(session, _conversations_condition(selections), Conversation.voided_at.is_(None))


def count_voided(
    session: Session, selections: Sequence[DayReports], reason: str | None, since: datetime | None
) -> int:
    """Return how many selected conversations have been voided for this reason, since an instant.

    It makes no difference which request voided them, so a repeated request gets the same answer.
    """
    voided_at = Conversation.voided_at
    return _sum(
        session,
        _conversations_condition(selections),
        voided_at.is_not(None) if since is None else voided_at >= since,
        Conversation.void_reason == reason,
    )


def list_voided_days(session: Session, phone: str) -> list[VoidedDay]:
    """Return what officers have voided of a phone's recent days, so that the phone can say so."""
    query = select(Conversation.held_on, func.sum(Conversation.count)).where(
        Conversation.logged_by == phone,
        Conversation.held_on >= clock.today() - NOTICE_PERIOD,
        Conversation.void_reason == "withdrawn",
    )
    rows = session.execute(query.group_by(Conversation.held_on).order_by(Conversation.held_on))
    return [VoidedDay(day=day, conversations=conversations) for day, conversations in rows]


def find_voided(session: Session, phones: Collection[str]) -> list[str]:
    """Return the phones of whose recent days an officer has voided something."""
    return [phone for phone in phones if list_voided_days(session, phone)]


def is_withdrawn(session: Session, report_id: UUID) -> bool:
    """Return whether an officer has voided the conversations of a phone's report of any kind."""
    report_condition = (Conversation.id == report_id) | (Conversation.door_report_id == report_id)
    query = select(exists().where(report_condition, Conversation.void_reason == "withdrawn"))
    return bool(session.scalar(query))


def _conversations_condition(selections: Sequence[DayReports]) -> ColumnElement[bool]:
    return or_(*(selection.conversations_condition() for selection in selections))


def _sum(session: Session, *conditions: ColumnElement[bool]) -> int:
    return session.scalar(select(func.sum(Conversation.count)).where(*conditions)) or 0
