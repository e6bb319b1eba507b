"""Voids visits and tallies, one at a time or all that a volunteer's phone sent on one day.

A visit or a tally is a *door report*. Its conversations are stored as conversation reports, whose
`door_report_id` refers to it, and `void_door_reports` voids those along with it.

For a whole phone, the route calls `void_in_area` for each area of `list_areas_of_device`, and then
`void_conversations` for the phone's remaining conversation reports.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from datetime import date
from typing import TypeVar
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import get_row, subtree_condition
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.areas.models import OUTCOMES, AreaAssignment, Visit
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.areas.summaries import AreaSummary, area_summaries
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.use_cases import void_conversation, void_door_reports
from services.campaign.door_knocking.door_states import DoorStates
from services.campaign.door_knocking.events import VisitsVoided
from services.campaign.door_knocking.limits import instants_of_day
from services.campaign.door_knocking.schemas import DeviceVoidRequest
from services.campaign.door_knocking.tallies import Tally

DoorReport = TypeVar("DoorReport", Visit, Tally)


def lock_report(
    session: Session, model: type[DoorReport], report_id: UUID
) -> tuple[DoorReport, AreaSummary]:
    """Lock and return a door-knocking report and its area.

    An area is always locked before its reports, so the report is first read without a lock.
    """
    report = get_row(session, model, report_id)
    assignment = session.get_one(AreaAssignment, report.assignment_id)
    areas = area_summaries(session, [assignment.area_id], lock=True)
    return get_row(session, model, report_id, lock=True), areas[assignment.area_id]


def void_visits(
    session: Session, areas: Mapping[UUID, AreaSummary], visits: Sequence[Visit], reason: str | None
) -> None:
    """Void visits and undo their effect on the doors and the rounds' progress.

    The caller must have locked the areas.
    """
    to_void = [visit for visit in visits if visit.voided_at is None]
    doors = DoorStates(session, areas, {visit.door_id for visit in to_void})
    progress = []
    visits_by_area: defaultdict[UUID, list[Visit]] = defaultdict(list)
    for visit in to_void:
        change = doors.remove_visit(visit)
        progress.append(change)
        # A visit does not store its area, but the change of progress names it.
        visits_by_area[change.area_id].append(visit)
        visit.voided_at = clock.now()
    doors.save()
    add_progress(session, progress)
    void_door_reports(session, [visit.id for visit in to_void], reason)
    for area_id, area_visits in visits_by_area.items():
        outbox.append(session, *_count_in_events(area_id, area_visits))


def _count_in_events(area_id: UUID, visits: list[Visit]) -> list[VisitsVoided]:
    """Return one event for each unit and day, with the number of voided visits by outcome."""
    counts: defaultdict[tuple[str, date], Counter[str]] = defaultdict(Counter)
    for visit in visits:
        # A visit from a phone whose clock is fast was counted on the day when it arrived.
        day = clock.day_of(min(visit.visited_at, visit.logged_at))
        counts[visit.unit, day][visit.outcome] += 1
    return [
        VisitsVoided(
            area_id=area_id,
            unit=unit,
            visited_on=day,
            **{outcome: by_outcome[outcome] for outcome in OUTCOMES},
        )
        for (unit, day), by_outcome in counts.items()
    ]


def void_tally(session: Session, area: AreaSummary, tally: Tally, reason: str | None) -> None:
    """Void an area's door totals for a day. The caller must have locked the area."""
    if tally.voided_at is not None:
        return
    tally.voided_at = clock.now()
    reached = tally.declined + tally.return_later + tally.conversation
    doors = tally.no_answer + reached
    progress = RoundProgress(area.id, tally.round, doors=-doors, reached=-reached, conversations=0)
    add_progress(session, [progress])
    void_door_reports(session, [tally.id], reason)
    event = from_attributes(VisitsVoided, tally, visited_on=tally.on)
    outbox.append(session, event)


def void_conversation_at_door(
    session: Session, conversation_id: UUID, reason: str | None
) -> Conversation:
    """Void a conversation report and, if it came from a visit, the visit too."""
    # This locks the area before the report, in the same order as `lock_report`.
    voided = void_conversation(session, conversation_id, reason)
    conversation = voided.value
    if voided.has_changed and conversation.door_report_id is not None:
        # There is no visit if the door report is a tally, which stays, or if the visit has been
        # deleted at the end of its retention period.
        visit = session.get(Visit, conversation.door_report_id)
        if visit is not None and conversation.area_id is not None:
            areas = area_summaries(session, [conversation.area_id], lock=True)
            void_visits(session, areas, [visit], reason)
    return conversation


def list_areas_of_device(session: Session, tree: Tree, request: DeviceVoidRequest) -> list[UUID]:
    """Return the ids of the areas ever assigned to a volunteer's device, in and below a unit."""
    query = select(AreaAssignment.area_id).where(
        AreaAssignment.assignee == request.logged_by,
        subtree_condition(AreaAssignment.unit, tree, request.unit),
    )
    return list(session.scalars(query.distinct()))


def void_in_area(session: Session, area_id: UUID, request: DeviceVoidRequest) -> Counter[str]:
    """Void the door-knocking reports for one area that a device sent on `request.reported_on`.

    Returns the number voided of each kind, under the keys `visits` and `tallies`.
    """
    areas = area_summaries(session, [area_id], lock=True)
    visits = _reports_of_device(session, Visit, area_id, request)
    tallies = _reports_of_device(session, Tally, area_id, request)
    void_visits(session, areas, visits, request.reason)
    for tally in tallies:
        void_tally(session, areas[area_id], tally, request.reason)
    return Counter(visits=len(visits), tallies=len(tallies))


def _reports_of_device(
    session: Session, model: type[DoorReport], area_id: UUID, request: DeviceVoidRequest
) -> Sequence[DoorReport]:
    query = (
        select(model)
        .join(AreaAssignment, AreaAssignment.id == model.assignment_id)
        .where(
            AreaAssignment.area_id == area_id,
            AreaAssignment.assignee == request.logged_by,
            model.logged_at.between(*instants_of_day(request.reported_on)),
            model.voided_at.is_(None),
        )
    )
    return session.scalars(query).all()


def void_conversations(session: Session, tree: Tree, request: DeviceVoidRequest, limit: int) -> int:
    """Void up to `limit` conversation reports that the device sent on the given day.

    Returns the number of reports voided.
    """
    query = select(Conversation.id).where(
        Conversation.logged_by == request.logged_by,
        Conversation.logged_at.between(*instants_of_day(request.reported_on)),
        Conversation.voided_at.is_(None),
        subtree_condition(Conversation.unit, tree, request.unit),
    )
    # `void_conversation` locks each report and its area, so a fixed order avoids deadlocks.
    ids = session.scalars(query.order_by(Conversation.area_id, Conversation.id).limit(limit)).all()
    for conversation_id in ids:
        void_conversation(session, conversation_id, request.reason)
    return len(ids)
