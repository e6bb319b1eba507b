from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.idempotent_create import ID_IN_USE
from infra.database.queries import get_row
from infra.errors import Conflict, invalid
from infra.events import outbox
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.campaign.areas.households import area_summaries
from services.campaign.conversations.events import ConversationVoided
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import ConversationRequest, DoorConversations
from services.campaign.conversations.use_cases import add_to_totals, log_conversation
from services.campaign.members.former_members import lock_merges


def void_conversation(
    session: Session, conversation_id: UUID, reason: str | None
) -> tuple[Conversation, bool]:
    """Void a report. Return the report and whether this call voided it."""
    conversation = _lock_conversation(session, conversation_id)
    return conversation, _void(session, conversation, reason)


def void_door_reports(session: Session, report_ids: Collection[UUID], reason: str | None) -> None:
    """Void the conversations that were created from the given visits and tallies.

    The caller must hold the row locks of the affected areas.
    """
    query = select(Conversation).where(
        Conversation.door_report_id.in_(report_ids), Conversation.voided_at.is_(None)
    )
    for conversation in session.scalars(query.order_by(Conversation.id).with_for_update()):
        _void(session, conversation, reason)


def _lock_conversation(session: Session, conversation_id: UUID) -> Conversation:
    conversation = get_row(session, Conversation, conversation_id)
    if conversation.area_id is not None:
        # Lock the area first, as visits do, to avoid a deadlock.
        area_summaries(session, [conversation.area_id], lock=True)
    return get_row(session, Conversation, conversation_id, lock=True)


def _void(session: Session, conversation: Conversation, reason: str | None) -> bool:
    was_valid = conversation.void(reason)
    if was_valid:
        add_to_totals(session, [conversation], -1)
        event = from_attributes(ConversationVoided, conversation, conversation_id=conversation.id)
        outbox.append(session, event)
    return was_valid


def correct_conversation(
    session: Session, tree: Tree, conversation_id: UUID, report: ConversationRequest
) -> tuple[Conversation, bool]:
    """Void a report as a mistake and log its replacement."""
    lock_merges(session)
    mistake = _lock_conversation(session, conversation_id)
    stored = session.get(Conversation, report.id)
    if stored is not None:
        if stored.corrects != conversation_id:
            raise Conflict(ID_IN_USE)
        return log_conversation(session, tree, report, conversation_id)
    if mistake.voided_at is not None:
        raise Conflict("The conversation was voided or corrected before. Log a new one.")
    if mistake.area_id is not None and report.topics:
        message = "Topics in an area are tied to no report, so none can change. Leave them out."
        raise invalid("topics", message)
    _void(session, mistake, "mistake")
    if mistake.area_id is not None and report.arena == "door":
        report = from_attributes(DoorConversations, mistake, **vars(report))
    correction, is_new = log_conversation(session, tree, report, conversation_id)
    if not is_new:
        raise Conflict(ID_IN_USE)
    return correction, True
