"""Updates the volunteer reference on reports when a member is erased or merged."""

from collections import Counter
from collections.abc import Collection
from uuid import UUID

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from services.campaign.conversations.models import UNNAMED, Conversation, Participation
from services.campaign.conversations.use_cases import add_participation


def erase_volunteers(session: Session, member_ids: Collection[UUID]) -> None:
    """Remove these members' ids from their reports, but keep the reports."""
    _replace_references(session, member_ids, None)


def reassign_conversations(session: Session, member_id: UUID, into_id: UUID) -> None:
    _replace_references(session, [member_id], str(into_id))


def _replace_references(
    session: Session, member_ids: Collection[UUID], reference: str | None
) -> None:
    # A member's own phone sends the member id as `logged_by`.
    references = [str(member_id) for member_id in member_ids]
    change = update(Conversation).values(logged_by=reference, logger_changed=True)
    session.execute(change.where(Conversation.logged_by.in_(references)))
    deleted = (
        delete(Participation)
        .where(Participation.volunteer.in_(references))
        .returning(Participation.campaign_id, Participation.unit, Participation.conversations)
    )
    sums: Counter[tuple[UUID, str, str]] = Counter()
    for campaign_id, unit, count in session.execute(deleted):
        sums[campaign_id, unit, reference or UNNAMED] += count
    add_participation(session, sums)
