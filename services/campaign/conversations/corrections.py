"""Voids and corrects conversation reports.

Voiding subtracts a report from the totals of its campaign and area, and publishes
ConversationVoided. It does not subtract from the sums by topic. Instead, queries limit each
sum to the conversations that are left in its `topic_group`.

What a report counts is never edited, so a correction voids the report and logs a new one.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created, Updated
from infra.database.idempotent_create import ID_IN_USE
from infra.database.queries import get_row
from infra.domain.person_references import normalise_reference
from infra.events import outbox
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, not_none
from services.campaign.areas.summaries import area_summaries
from services.campaign.conversations.events import ConversationVoided
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import ConversationRequest, DoorConversations
from services.campaign.conversations.topic_counts import uncount_emptied_groups
from services.campaign.conversations.totals import add_to_totals
from services.campaign.conversations.use_cases import log_conversation
from services.campaign.member_merges import lock_merges


def void_conversation(
    session: Session, conversation_id: UUID, reason: str | None, revision: str | None = None
) -> Updated[Conversation]:
    """Void a conversation report. `has_changed` is false if it was already voided."""
    conversation = _lock_area_and_report(session, conversation_id)
    with conversation.guard_revision(revision):
        has_changed = _void_locked(session, [conversation], reason)
    uncount_emptied_groups(session, [conversation])
    return Updated(conversation, has_changed=has_changed)


def void_conversations_of_door_reports(
    session: Session, report_ids: Collection[UUID], reason: str | None
) -> None:
    """Void the conversation reports that were created from these door-knocking reports.

    The caller must hold the row locks of the affected areas.
    """
    void_conversations(session, Conversation.door_report_id.in_(report_ids), reason)


def void_conversations(
    session: Session, condition: ColumnElement[bool], reason: str | None
) -> None:
    """Void the reports that meet the condition. The caller must have locked their areas."""
    query = select(Conversation).where(condition, Conversation.voided_at.is_(None))
    conversations = session.scalars(query.order_by(Conversation.id).with_for_update()).all()
    _void_locked(session, conversations, reason)
    uncount_emptied_groups(session, conversations)


def _lock_area_and_report(session: Session, conversation_id: UUID) -> Conversation:
    conversation = get_row(session, Conversation, conversation_id)
    if conversation.area_id is not None:
        # This call is only for its lock. Visits lock the area before its reports, so the opposite
        # order here could deadlock.
        area_summaries(session, [conversation.area_id], lock=True)
    return get_row(session, Conversation, conversation_id, lock=True)


def _void_locked(
    session: Session, conversations: Sequence[Conversation], reason: str | None
) -> bool:
    """Return whether any of the reports was still valid."""
    voided = [conversation for conversation in conversations if conversation.void(reason)]
    if not voided:
        return False
    add_to_totals(session, voided, sign=-1)
    events = [
        from_attributes(ConversationVoided, conversation, conversation_id=conversation.id)
        for conversation in voided
    ]
    outbox.append(session, *events)
    return True


def correct_conversation(
    session: Session,
    tree: Tree,
    conversation_id: UUID,
    report: ConversationRequest,
    revision: str | None = None,
) -> Created[Conversation]:
    """Void a conversation report as a mistake, and store `report` as its replacement."""
    # Logging the replacement may need this lock, which must be taken before any row lock.
    lock_merges(session)
    mistake = _lock_area_and_report(session, conversation_id)
    if report.logged_by != mistake.logged_by:
        # Only the connected system "atlas" may give the name "atlas" as `logged_by`. An unchanged
        # value is not validated, so that an officer can still correct that system's reports.
        report = _validate_logged_by(report)

    stored = session.get(Conversation, report.id)
    if stored is not None:
        if stored.corrects != conversation_id:
            raise Conflict("id_in_use", ID_IN_USE)
        # The correction was sent before. This returns the stored report if the two are the same,
        # and refuses it otherwise.
        return log_conversation(session, tree, report, corrects=conversation_id)

    with mistake.guard_revision(revision):
        mistake.check_not_voided()
        is_from_door_knocking = mistake.area_id is not None
        if is_from_door_knocking and report.topics:
            # The mistaken report's topics are only in the shared sums, so they cannot be replaced.
            message = "Topics in an area are tied to no report, so none can change. Leave them out."
            raise invalid("topics", message)
        _void_locked(session, [mistake], "mistake")
    mistake.corrected_by = report.id
    canvass_started_at = (
        mistake.canvass_started_at if report.logged_by == mistake.logged_by else None
    )
    if is_from_door_knocking and report.arena == "door":
        report = _place_in_same_area(report, mistake, canvass_started_at)
    correction = log_conversation(session, tree, report, conversation_id, canvass_started_at)
    if not correction.is_new:  # A concurrent request has just used the id.
        raise Conflict("id_in_use", ID_IN_USE)
    return correction


def _validate_logged_by(report: ConversationRequest) -> ConversationRequest:
    """Normalise `logged_by`. Raises Invalid unless it is an id, a number or the caller's name."""
    if not report.logged_by:
        return report
    try:
        return replace(report, logged_by=normalise_reference(report.logged_by))
    except ValueError as error:
        raise invalid("logged_by", str(error)) from None


def _place_in_same_area(
    report: ConversationRequest, mistake: Conversation, canvass_started_at: datetime | None
) -> DoorConversations:
    """Return the correction with the mistaken report's links to door-knocking."""
    return DoorConversations(
        **vars(report),
        area_id=not_none(mistake.area_id),
        round=not_none(mistake.round),
        door_report_id=not_none(mistake.door_report_id),
        topic_group=not_none(mistake.topic_group),
        canvass_started_at=canvass_started_at,
    )
