"""Voids everything that volunteers' phones, here called devices, sent on certain days."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, SQLColumnExpression, and_, false, func, or_, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.programme.tree import Tree
from services.campaign.areas.models import AreaAssignment, Visit
from services.campaign.areas.summaries import area_summaries
from services.campaign.conversations.corrections import void_conversations
from services.campaign.conversations.models import Conversation
from services.campaign.door_knocking.limits import instants_of_day
from services.campaign.door_knocking.schemas import DeviceVoidRequest, DeviceVoidResponse
from services.campaign.door_knocking.tallies import Tally
from services.campaign.door_knocking.void import void_tally, void_visits


class DeviceDays(NamedTuple):
    """A device, and the first and the last day on which the reports to void arrived."""

    subject: str
    first: date
    last: date


def void_days(session: Session, tree: Tree, request: DeviceVoidRequest) -> DeviceVoidResponse:
    periods = [DeviceDays(request.logged_by, day, day) for day in request.reported_on]
    conversations = void_reports(session, tree, request.unit, periods, request.reason)
    return DeviceVoidResponse(conversations=conversations)


def void_reports(
    session: Session, tree: Tree, unit: str, periods: Collection[DeviceDays], reason: str | None
) -> int:
    """Void the visits, tallies and conversation reports of the periods, in and below a unit.

    Returns how many conversations of the periods are voided for this reason, by this call or an
    earlier one, so that a repeated request gets the same answer.
    """
    assignments_condition = and_(
        AreaAssignment.assignee.in_({period.subject for period in periods}),
        subtree_condition(AreaAssignment.unit, tree, unit),
    )
    conversations_condition = and_(
        _sent_condition(Conversation.logged_by, Conversation.logged_at, periods),
        subtree_condition(Conversation.unit, tree, unit),
    )
    area_ids = {
        *session.scalars(select(AreaAssignment.area_id).where(assignments_condition)),
        *session.scalars(select(Conversation.area_id).where(conversations_condition).distinct()),
    }
    areas = area_summaries(session, [area_id for area_id in area_ids if area_id], lock=True)
    # A phone may have got another area since those were read, and that one is not locked.
    assignments_condition &= AreaAssignment.area_id.in_(areas)
    locked_condition = Conversation.area_id.is_(None) | Conversation.area_id.in_(areas)

    def find_door_reports(model: type[Visit | Tally]) -> Sequence[Any]:
        query = select(model, AreaAssignment.area_id).where(
            AreaAssignment.id == model.assignment_id,
            assignments_condition,
            _sent_condition(AreaAssignment.assignee, model.logged_at, periods),
            model.voided_at.is_(None),
        )
        return session.execute(query).all()

    # The conversations go first, so that one statement updates the campaigns' totals, in order.
    void_conversations(session, conversations_condition & locked_condition, reason)
    void_visits(session, areas, [visit for visit, _ in find_door_reports(Visit)], reason)
    for tally, area_id in find_door_reports(Tally):
        void_tally(session, areas[area_id], tally, reason)

    voided = select(func.sum(Conversation.count)).where(
        conversations_condition,
        Conversation.voided_at.is_not(None),
        Conversation.void_reason == reason,
    )
    return session.scalar(voided) or 0


def _sent_condition(
    subject: SQLColumnExpression[Any],
    logged_at: SQLColumnExpression[Any],
    periods: Collection[DeviceDays],
) -> ColumnElement[bool]:
    """Return the SQL condition for the reports that arrived from a device in one of its periods."""
    subjects_by_days: defaultdict[tuple[date, date], list[str]] = defaultdict(list)
    for period in periods:
        subjects_by_days[period.first, period.last].append(period.subject)
    conditions = []
    for (first, last), subjects in subjects_by_days.items():
        start, _ = instants_of_day(first)
        _, end = instants_of_day(last)
        conditions.append(subject.in_(subjects) & logged_at.between(start, end))
    return or_(false(), *conditions)
