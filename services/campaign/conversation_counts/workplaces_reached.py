from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from services.campaign.conversation_counts.schemas import ReachedResponse
from services.campaign.conversations.models import Conversation


def workplaces_reached(session: Session, tree: Tree, unit: str, year: int) -> ReachedResponse:
    """Count the workplaces where a unit and its sub-units had conversations in a year."""
    query = select(Conversation.workplace, func.sum(Conversation.count)).where(
        # Filter on the unit even for the whole party, so that the query uses the index.
        Conversation.unit.in_(tree.subtree(unit)),
        Conversation.held_on.between(date(year, 1, 1), date(year, 12, 31)),
        Conversation.workplace.is_not(None),
        Conversation.voided_at.is_(None),
    )
    rows = session.execute(query.group_by(Conversation.workplace)).all()
    return ReachedResponse(
        unit=unit,
        year=year,
        workplaces=len(rows),
        conversations=sum(conversations for _, conversations in rows),
    )
