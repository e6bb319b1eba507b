"""Lets signed-in members report their own conversations with voters."""

from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Annotated
from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound, invalid
from infra.core.ids import new_id
from infra.database import Created
from infra.database.paging import Page, page
from infra.localisation import clock
from infra.observability import record_log
from infra.observability.record_log import Record
from infra.programme.tree import Tree
from infra.validation.fields import IsoDate, NewId, StrictInt
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.conversations import log_records
from services.campaign.conversations.events import Arena
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.permissions import lock_phone
from services.campaign.conversations.queries import NEWEST_FIRST
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.use_cases import log_conversations
from services.campaign.fields import FIRST_DAY, Topics
from services.campaign.known_members import CurrentMember

MAX_PER_DAY = 100
OPEN_DAYS = 14
MAX_REPORTS_PER_DAY = 200
"""The daily limit on a member's conversation reports. Voided reports count too, to stop abuse."""


@dataclass(frozen=True, kw_only=True)
class OwnConversationRequest:
    """A member's report of conversations that they had with voters in the last 14 days."""

    id: NewId = field(default_factory=new_id)
    arena: Arena
    held_on: Annotated[date, IsoDate(FIRST_DAY)]
    count: Annotated[int, StrictInt(1, MAX_PER_DAY)] = 1
    topics: Topics = field(default_factory=list)
    campaign_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class OwnConversation:
    """A member's own conversation report. After 14 days, only an officer can void it."""

    id: UUID
    arena: Arena
    held_on: date
    count: Annotated[int, StrictInt(1)]
    can_void: bool


@dataclass(frozen=True, kw_only=True)
class LoggedOwnConversation(OwnConversation):
    """A report that has just been made. `unit_name` names the unit for which it counts."""

    unit_name: str


def log_conversation(
    session: Session, tree: Tree, member: CurrentMember, request: OwnConversationRequest
) -> Created[LoggedOwnConversation]:
    """Log a conversation report in the member's unit, enforcing the limits for members."""
    report = ConversationRequest(
        **vars(request), unit=member.require_confirmed_unit(), logged_by=str(member.id)
    )
    # Run the member's requests one at a time. Otherwise two could both pass the daily limit.
    lock_phone(session, str(member.id))
    [outcome] = log_conversations(
        session,
        tree,
        [report],
        check_limits=lambda checked_report: _check_limits(session, checked_report),
    )
    record = Record("conversation", "refused", report.unit, report.id, report.held_on, report.count)
    with record_log.concerning(record):  # The request itself names no unit.
        created = outcome.result()
    unit_name = tree.check_known(created.value.unit).name
    logged = LoggedOwnConversation(**vars(describe_report(created.value)), unit_name=unit_name)
    return Created(logged, is_new=created.is_new)


def _check_limits(session: Session, report: ConversationRequest) -> None:
    if not _is_recent(report.held_on):
        raise invalid("held_on", f"Use one of the last {OPEN_DAYS} days, or ask an officer.")
    counted_condition = Conversation.void_reason.is_distinct_from("mistake")
    query = select(
        func.coalesce(func.sum(Conversation.count).filter(counted_condition), 0), func.count()
    )
    conversations, reports = session.execute(
        query.where(
            Conversation.logged_by == report.logged_by,
            Conversation.held_on == report.held_on,
            Conversation.id != report.id,
        )
    ).one()
    if conversations + report.count > MAX_PER_DAY:
        raise invalid(
            "count",
            f"A member can report {MAX_PER_DAY} conversations a day. "
            "Ask an officer to report the rest.",
        )
    if reports >= MAX_REPORTS_PER_DAY:
        raise invalid(
            "count",
            f"A member can send {MAX_REPORTS_PER_DAY} reports a day, including voided ones. "
            "Ask an officer to report the rest.",
        )


def get_voidable_report(
    session: Session, member: CurrentMember, conversation_id: UUID
) -> Conversation:
    """Return the member's conversation report. Raises Conflict if it is too old to be voided."""
    conversation = session.get(Conversation, conversation_id)
    if conversation is None or conversation.logged_by != str(member.id):
        raise NotFound("You have no such report. Choose one from your list.")
    if conversation.voided_at is None and not _is_recent(conversation.held_on):
        with record_log.concerning(log_records.of_stored_void(conversation)):
            raise Conflict(
                "conversation_too_old",
                f"The report is older than {OPEN_DAYS} days. Ask an officer to void it.",
            )
    return conversation


def list_conversations(
    session: Session, member: CurrentMember, query: Paging
) -> Page[OwnConversation]:
    statement = select(Conversation).filter_by(logged_by=str(member.id), voided_at=None)
    reports = page(session, statement, NEWEST_FIRST, query)
    return Page([describe_report(report) for report in reports.items], reports.next)


def describe_report(conversation: Conversation) -> OwnConversation:
    can_void = conversation.voided_at is None and _is_recent(conversation.held_on)
    return from_attributes(OwnConversation, conversation, can_void=can_void)


def _is_recent(day: date) -> bool:
    return day >= clock.today() - timedelta(days=OPEN_DAYS)
