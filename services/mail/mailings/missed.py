"""Lists the members who did not get a message, and sends it to them again.

For example, a mailing to Anna bounces. An officer finds her with `list_missed`, corrects her e-mail
address, and calls `resend`. Both leave out people who have since left the message's audience, for
example by moving to another branch. `letters.py` is for those who have no working address.
"""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select
from sqlalchemy.orm import Session

from infra.contracts.recipients import MAX_IDS
from infra.core.chunks import in_chunks
from infra.core.errors import Conflict
from infra.database import Database
from infra.database.paging import Page, page
from infra.domain.takedowns import check_not_removed
from infra.localisation import clock
from infra.security import context
from infra.validation.fields import ChoiceField
from infra.validation.query_strings import Paging
from services.mail.lookups import Lookups
from services.mail.mailings.schemas import Reason
from services.mail.messages.deliveries import Delivery, settle_waiting
from services.mail.messages.models import Message, restored_at
from services.mail.preferences.preferences import unsubscribed
from services.mail.preferences.reminder_limit import lock_reminded
from services.mail.sending.queueing import add_deliveries
from services.mail.sending.recipient_checks import EXPIRED, outcome_for_all
from services.mail.texts.kind_types import PersonKind
from services.mail.texts.kinds import KINDS, choice_of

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
    still_in_audience = lookups.still_in_audience(message.audience, by_id)
    members = [
        MissedMember(id=member_id, state=delivery.state, reason=delivery.reason)
        for member_id, delivery in by_id.items()
        if member_id in still_in_audience
    ]
    return Page(members, deliveries.next)


def resend(database: Database, lookups: Lookups, message: Message) -> int:
    """Queue the message for the missed members who are now reachable. Returns their number."""
    kind = KINDS[message.kind]
    if isinstance(kind, PersonKind) and kind.is_message_outdated(lookups, message):
        raise Conflict(
            "occasion_over",
            "What the message invites to is over or cancelled. Write a new message.",
        )
    with database.read_only() as session:
        missed_ids = addressee_ids_where(session, _missed_condition(message))
        bounced_condition = _missed_condition(message) & (Delivery.state == "bounced")
        bounced_ids = set(addressee_ids_where(session, bounced_condition))
    still_in_audience = lookups.still_in_audience(message.audience, missed_ids)
    reachable_ids = [
        member_id for member_id, has_working_email in still_in_audience.items() if has_working_email
    ]
    with database.transaction() as session:
        message = session.get_one(Message, message.id, with_for_update=True)
        # When a chair takes a message down, its subject is replaced by a marker.
        check_not_removed(message.subject)
        resent_ids: set[UUID] = set()
        for chunk in in_chunks(reachable_ids, MAX_IDS):
            allowed_ids = _lock_and_find_allowed(session, message, chunk)
            resent_ids |= _delete_missed_deliveries(session, message, allowed_ids)
        if resent_ids:
            _reopen(session, message)
            add_deliveries(session, message, resent_ids - bounced_ids)
            # These may well bounce again. Count them as retries, because several refused first
            # attempts in a row would look like a fault in the SMTP relay, and pause all mail.
            add_deliveries(session, message, resent_ids & bounced_ids, attempts=1)
    return len(resent_ids)


def _missed_condition(message: Message) -> ColumnElement[bool]:
    return (Delivery.message_id == message.id) & Delivery.state.in_(MISSED)


def _lock_and_find_allowed(session: Session, message: Message, ids: Collection[UUID]) -> set[UUID]:
    """Leave out those who have opted out, and for a fee reminder those who had one recently."""
    allowed_ids = set(ids) - unsubscribed(session, choice_of(message), ids)
    if KINDS[message.kind].has_reminder_limit:
        recently_reminded_ids = lock_reminded(session, ids)
        allowed_ids -= recently_reminded_ids
    return allowed_ids


def _delete_missed_deliveries(session: Session, message: Message, ids: set[UUID]) -> set[UUID]:
    """Delete these people's missed deliveries, and return the people who still had one.

    A delivery's id is in its e-mail's return address. If the old delivery were reused, a late
    bounce of the first e-mail would be taken for a bounce of the second.
    """
    statement = delete(Delivery).where(_missed_condition(message), Delivery.addressee_id.in_(ids))
    deleted = session.scalars(statement.returning(Delivery.addressee_id))
    return {person_id for person_id in deleted if person_id}


def _reopen(session: Session, message: Message) -> None:
    """Make a message due now, on the caller's authority, even if it was stopped or paused."""
    # The changes below would also release the deliveries that still wait. That is fine if they have
    # only expired. But if the message was stopped, or is from before a restore of the database (and
    # so may have been sent to them already), give them that final outcome first.
    outcome = outcome_for_all(message, restored_at(session))
    if outcome is not None and outcome != EXPIRED:
        settle_waiting(session, Delivery.message_id == message.id, outcome.state, outcome.reason)
    if message.stopped_at:
        message.stopped_at = None
        # Go through the audience again, since the stop may have come before all had a delivery.
        message.is_prepared = False
    message.due_at = clock.now()
    message.ordered_by = context.current().caller
    message.paused_at = None


def addressee_ids_where(session: Session, where: ColumnElement[bool]) -> list[UUID]:
    return [
        person_id
        for person_id in session.scalars(select(Delivery.addressee_id).where(where))
        if person_id
    ]
