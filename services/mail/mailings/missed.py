"""Lists the members who did not get a message, and reaches them by resending it or by letter."""

from dataclasses import dataclass, replace
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select
from sqlalchemy.orm import Session

from infra.contracts.languages import DEFAULT_LANGUAGE
from infra.contracts.recipients import MAX_IDS, PaperCopy
from infra.core.chunks import in_chunks
from infra.core.errors import Conflict
from infra.database import Database
from infra.database.paging import Page, page
from infra.domain.takedowns import check_not_removed
from infra.localisation import clock
from infra.security import context
from infra.validation.fields import ChoiceField
from infra.validation.query_strings import Paging
from services.mail.choices.preferences import unsubscribed
from services.mail.choices.reminder_limit import lock_reminded
from services.mail.lookups import Lookups
from services.mail.mailings.schemas import Reason
from services.mail.messages.deliveries import ADDRESS_FAULTS, Counts, Delivery, settle_waiting
from services.mail.messages.models import Message, restored_at
from services.mail.sending.queueing import add_deliveries
from services.mail.sending.screening import EXPIRED, outcome_for_all
from services.mail.texts.kind_types import PersonKind
from services.mail.texts.kinds import KINDS, choice_of
from services.mail.texts.occasions import skip_cancelled_date
from services.mail.texts.phrases import PHRASES

MISSED = ("bounced", "suppressed", "failed")
"""The states of a delivery that has certainly not arrived."""


@dataclass(frozen=True, kw_only=True)
class MissedMember:
    """A member who did not get the message. In the state `unknown`, they may have got it."""

    id: UUID
    state: Annotated[str, ChoiceField(*MISSED, "unknown")]
    reason: Reason


@dataclass(frozen=True, kw_only=True)
class ResendResponse:
    """`recipients` is the number of members to whom the message is sent again."""

    recipients: int


def list_missed(
    database: Database, lookups: Lookups, message: Message, paging: Paging
) -> Page[MissedMember]:
    """List the members who did not get a message, except those who have since left its audience."""
    if KINDS[message.kind].asks_question:
        raise Conflict(
            "recipients_secret", "It is secret who was asked a question. Use the message's counts."
        )
    query = select(Delivery).where(
        Delivery.message_id == message.id,
        Delivery.state.in_((*MISSED, "unknown")),
        Delivery.addressee_id.is_not(None),
    )
    with database.read_only() as session:
        deliveries = page(session, query, (Delivery.addressee_id,), paging)
    by_id = {
        delivery.addressee_id: delivery for delivery in deliveries.items if delivery.addressee_id
    }
    remaining = lookups.remaining(message.audience, by_id)
    members = [
        MissedMember(id=member_id, state=delivery.state, reason=delivery.reason)
        for member_id, delivery in by_id.items()
        if member_id in remaining
    ]
    return Page(members, deliveries.next)


def resend(database: Database, lookups: Lookups, message: Message) -> int:
    """Queue the message for the missed members who are now reachable. Returns their number."""
    kind = KINDS[message.kind]
    if isinstance(kind, PersonKind) and kind.is_obsolete(lookups, message):
        raise Conflict(
            "occasion_over",
            "What the message invites to is over or cancelled. Write a new message.",
        )
    missed_condition = (Delivery.message_id == message.id) & Delivery.state.in_(MISSED)
    with database.read_only() as session:
        ids = _person_ids(session, missed_condition)
        bounced = set(_person_ids(session, missed_condition & (Delivery.state == "bounced")))
    remaining = lookups.remaining(message.audience, ids)
    reachable = [member_id for member_id, is_reachable in remaining.items() if is_reachable]
    with database.transaction() as session:
        message = session.get_one(Message, message.id, with_for_update=True)
        check_not_removed(message.subject)
        ids = []
        for chunk in in_chunks(reachable, MAX_IDS):
            willing = {*chunk} - unsubscribed(session, choice_of(message), chunk)
            if kind.has_reminder_limit:
                willing -= lock_reminded(session, chunk)
            # A new delivery has a new return address, so a late bounce notice cannot affect it.
            replaced = delete(Delivery).where(missed_condition, Delivery.addressee_id.in_(willing))
            ids += filter(None, session.scalars(replaced.returning(Delivery.addressee_id)))
        if ids:
            _reopen(session, message)
            add_deliveries(session, message, {*ids} - bounced)
            # Count these as retries, or several dead addresses would look like a relay fault.
            add_deliveries(session, message, {*ids} & bounced, attempts=1)
    return len(ids)


def _reopen(session: Session, message: Message) -> None:
    """Schedule a message for sending again, even if it was stopped.

    Deliveries that were waiting when the database was restored from a backup are not resumed,
    because they may have been sent after the backup was taken.
    """
    if (outcome := outcome_for_all(message, restored_at(session))) and outcome != EXPIRED:
        settle_waiting(session, Delivery.message_id == message.id, outcome.state, outcome.reason)
    if message.stopped_at:
        # The stop may have come before everybody had a delivery.
        message.stopped_at = None
        message.is_prepared = False
    message.due_at = clock.now()
    message.ordered_by = context.current().caller
    message.paused_at = None


def _has_letters(message: Message) -> bool:
    rules = KINDS[message.kind].sent_by_officers
    return rules is not None and rules.has_letters and not message.is_to_prospects


def count_letters(message: Message, counts: Counts) -> int:
    if not _has_letters(message):
        return 0
    return sum(count for (_, reason), count in counts.items() if reason in ADDRESS_FAULTS)


def read_paper_copy(database: Database, lookups: Lookups, message_id: UUID) -> PaperCopy | None:
    """Return the text and recipients for sending a message by post, or None if it cannot be."""
    with database.read_only() as session:
        message = session.get(Message, message_id)
        if not message or not message.unit or not _has_letters(message):
            return None
        fault_condition = (Delivery.message_id == message_id) & Delivery.reason.in_(ADDRESS_FAULTS)
        ids = _person_ids(session, fault_condition)
    details = ""
    is_formal = False
    if message.source and message.about_id:
        occasion = lookups.occasion(message.source, message.about_id)
        occasion = skip_cancelled_date(occasion)
        if occasion.is_over or occasion.is_cancelled:
            return None
        phrases = PHRASES[DEFAULT_LANGUAGE]
        is_formal = occasion.is_formal
        leader = lookups.byline(occasion.leader_id) if occasion.leader_id else None
        details = phrases.format_details(replace(occasion, link=None), None, leader)
        if later := [replace(occasion, **vars(later_date)) for later_date in occasion.later_dates]:
            details += f"\n\n{phrases.format_dates([occasion, *later], occasion, ())}"
    ids = [*lookups.remaining(message.audience, ids)]
    return PaperCopy(
        unit=message.unit,
        board_only=message.board_only,
        is_formal=is_formal,
        details=details,
        member_ids=ids,
    )


def _person_ids(session: Session, where: ColumnElement[bool]) -> list[UUID]:
    return [
        person_id
        for person_id in session.scalars(select(Delivery.addressee_id).where(where))
        if person_id
    ]
