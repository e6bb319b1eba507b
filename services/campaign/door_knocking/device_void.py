"""Voids everything that a volunteer's phone, here called a device, sent on one day.

The route takes these steps, each call in a transaction of its own:

1. `list_areas_of_device` finds the areas that the phone has had.
2. `void_in_area` voids the visits and tallies in one of those areas, with their conversations.
3. `void_remaining_conversations` voids the phone's other conversation reports, a batch at a time.
"""

from collections import Counter
from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.programme.tree import Tree
from services.campaign.areas.models import AreaAssignment, Visit
from services.campaign.areas.summaries import area_summaries
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.door_knocking.limits import instants_of_day
from services.campaign.door_knocking.schemas import DeviceVoidRequest
from services.campaign.door_knocking.tallies import Tally
from services.campaign.door_knocking.void import DoorReport, void_tally, void_visits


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


def void_remaining_conversations(
    session: Session, tree: Tree, request: DeviceVoidRequest, limit: int
) -> int:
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
