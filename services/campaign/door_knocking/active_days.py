"""Finds the days with door-knocking, for stepping from one day's results to the next.

An *active day* is one on which an area was assigned, or whose results have a conversation, in the
unit or below it.
"""

from datetime import date, datetime

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.areas.models import AreaAssignment
from services.campaign.conversations.models import Conversation
from services.campaign.door_knocking.day_reports import ONE_DAY, in_results_condition


def latest_active_day(session: Session, tree: Tree, unit: str) -> date:
    """Return the latest active day up to and including today, or today if there is none."""
    today = clock.today()
    tomorrow = today + ONE_DAY
    return active_day_before(session, tree, unit, tomorrow) or today


def active_day_before(session: Session, tree: Tree, unit: str, day: date) -> date | None:
    last_assignment = select(func.max(AreaAssignment.assigned_at)).where(
        subtree_condition(AreaAssignment.unit, tree, unit),
        AreaAssignment.assigned_at < clock.local_midnight(day),
    )
    last_conversation = select(func.max(Conversation.held_on)).where(
        in_results_condition(tree, unit),
        Conversation.voided_at.is_(None),
        Conversation.held_on < day,
    )
    days = _days_found(session.scalar(last_assignment), session.scalar(last_conversation))
    return max(days, default=None)


def active_day_after(session: Session, tree: Tree, unit: str, day: date) -> date | None:
    next_assignment = select(func.min(AreaAssignment.assigned_at)).where(
        subtree_condition(AreaAssignment.unit, tree, unit),
        AreaAssignment.assigned_at >= clock.local_midnight(day + ONE_DAY),
    )
    next_conversation = select(func.min(Conversation.held_on)).where(
        in_results_condition(tree, unit),
        Conversation.voided_at.is_(None),
        Conversation.held_on > day,
    )
    days = _days_found(session.scalar(next_assignment), session.scalar(next_conversation))
    return min(days, default=None)


def _days_found(assigned_at: datetime | None, held_on: date | None) -> list[date]:
    days = []
    if assigned_at is not None:
        days.append(clock.day_of(assigned_at))
    if held_on is not None:
        days.append(held_on)
    return days
