from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from services.campaign.conversation_counts.schemas import ReachedResponse, ReachedWorkplace
from services.campaign.conversations.models import Conversation


def workplaces_reached(session: Session, tree: Tree, unit: str, year: int) -> ReachedResponse:
    """Count the workplaces where a unit and its sub-units had conversations in a year."""
    sums = (func.sum(Conversation.count), func.max(Conversation.held_on))
    query = select(Conversation.workplace, *sums).where(
        # Filter on the unit even for the whole party, so that the query uses the index.
        Conversation.unit.in_(tree.subtree(unit)),
        Conversation.held_on.between(date(year, 1, 1), date(year, 12, 31)),
        Conversation.workplace.is_not(None),
        Conversation.voided_at.is_(None),
    )
    rows = session.execute(query.group_by(Conversation.workplace).order_by(Conversation.workplace))
    reached = [
        ReachedWorkplace(name=str(name), conversations=count, last_held_on=day)
        for name, count, day in rows
    ]
    return ReachedResponse(
        unit=unit,
        year=year,
        workplaces=len(reached),
        conversations=sum(each.conversations for each in reached),
        by_workplace=reached,
    )
