"""Decides whether refused mail is the SMTP relay's fault, and pauses sending while it is.

A "run" is the deliveries that were refused since the relay last accepted a message. For example,
one refused recipient is blamed on the e-mail address, but five in a row pause sending. One delivery
at a time then tests the relay, and the first that is accepted ends the run and the pause.

Mail that a stranger can cause is never part of a run. With dead e-mail addresses in a public form,
a stranger could otherwise pause all mail. And since only members are sent a sign-in code, a change
in the pause would reveal who is a member.
"""

from collections.abc import Collection
from datetime import datetime, timedelta
from uuid import UUID

from sqlalchemy import JSON, ColumnElement, String, case, func, select, true, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, UtcDateTime, advisory_lock
from infra.localisation import clock
from services.mail.messages import deliveries
from services.mail.messages.bounces import reason_of, record_bounce
from services.mail.messages.deliveries import Delivery
from services.mail.messages.priorities import CODE, OTHER_SECRET, VISITOR_PRIORITIES
from services.mail.sending.refusals import MAX_REPLY_LENGTH, Refusal

SUSPICIOUS_REFUSAL_STREAK = 5
"""After this many refused recipients in a row, the SMTP relay is considered to be at fault."""

LONG_REFUSAL_STREAK = 12
"""After this many refused recipients in a row, even "no such address" is blamed on the relay."""

MAX_RESTARTS = 2
"""How many times a refused delivery gets a fresh set of attempts when the SMTP relay recovers.

A delivery that is still refused after that is presumed to be at fault itself.
"""

MAX_PAUSE_SECONDS = 120
PROBE_INTERVAL = timedelta(seconds=1)

NEVER_IN_RUN = (CODE, *VISITOR_PRIORITIES)
TRIED_DURING_PAUSE = (CODE, OTHER_SECRET, *VISITOR_PRIORITIES)
"""The priorities of codes and links, which soon expire and which somebody is waiting for."""


class SmtpRelay(Base):
    """A single row that records the SMTP relay's refusals since it last accepted a message.

    `paused_until` is set while the SMTP relay is at fault. One delivery at a time is then tried.
    """

    __tablename__ = "smtp_relay"

    id: Mapped[int] = mapped_column(primary_key=True)
    run: Mapped[list[str]] = mapped_column(JSON)
    refusals: Mapped[int]
    reply: Mapped[str] = mapped_column(String(MAX_REPLY_LENGTH))
    started_at: Mapped[datetime] = mapped_column(UtcDateTime)
    tried_at: Mapped[datetime] = mapped_column(UtcDateTime)
    paused_until: Mapped[datetime | None] = mapped_column(UtcDateTime)

    def in_run_condition(self) -> ColumnElement[bool]:
        open_condition = Delivery.state.in_(("waiting", deliveries.SENDING))
        return Delivery.id.in_([UUID(delivery_id) for delivery_id in self.run]) & (
            open_condition | _in_doubt_condition()
        )


def _in_doubt_condition() -> ColumnElement[bool]:
    """Match the refused deliveries that can be requeued if the SMTP relay proves to be at fault.

    Sign-in codes and invitations cannot be requeued, because they are deleted when they fail.
    """
    refused_condition = Delivery.reason.in_(("refused", "returned")) & Delivery.sent_at.is_(None)
    return refused_condition & Delivery.expires_at.is_(None)


def find_paused_relay(session: Session) -> SmtpRelay | None:
    """Return the SMTP relay's state if sending is paused, and refused mail still waits."""
    relay = read_relay(session)
    if relay and relay.paused_until and _count_recipients(session, relay):
        return relay
    return None


def read_relay(session: Session) -> SmtpRelay | None:
    return session.scalar(select(SmtpRelay).execution_options(populate_existing=True))


def lock_relay(session: Session) -> SmtpRelay | None:
    """Lock the SMTP relay's state and quota before any delivery rows, and return the state."""
    advisory_lock(session, AdvisoryLock.MAIL_RELAY)
    return read_relay(session)


def sendable_condition(relay: SmtpRelay | None) -> ColumnElement[bool]:
    """Match the deliveries that may be sent now.

    While sending is paused, these are only codes, links, and untried mail that became due after the
    last attempt to send.
    """
    # The lower bound ends a pause when the clock is set back.
    if relay and relay.paused_until and relay.tried_at <= clock.now() < relay.paused_until:
        newly_due_condition = (Delivery.attempts == 0) & (Delivery.due_at > relay.tried_at)
        return Delivery.priority.in_(TRIED_DURING_PAUSE) | newly_due_condition
    return true()


def claim_probe(session: Session, relay: SmtpRelay, priorities: Collection[int]) -> list[Delivery]:
    """Reserve one delivery with which to test whether the SMTP relay accepts mail again."""
    # An untried delivery gets past a row of dead addresses, but a greylisting server accepts only a
    # retry. After a long streak of refusals, the two therefore take turns.
    is_turn_of_retry = relay.refusals > LONG_REFUSAL_STREAK and relay.refusals % 2 == 1
    by_attempts = Delivery.attempts.desc() if is_turn_of_retry else Delivery.attempts.asc()
    order = (by_attempts, Delivery.due_at.desc())
    claimed = deliveries.claim(session, priorities, 1, sendable_condition(relay), order=order)
    if any(delivery.priority not in NEVER_IN_RUN for delivery in claimed):
        relay.tried_at = clock.now()
        relay.paused_until = relay.tried_at + PROBE_INTERVAL
    return claimed


def record_refusal(
    session: Session, relay: SmtpRelay | None, delivery: Delivery, refusal: Refusal
) -> bool:
    """Defer or fail a refused delivery (locked by the caller). Returns True if sending pauses."""
    if delivery.priority == CODE:
        deliveries.settle(session, delivery, "waiting", "deferred")
        return False
    delivery.state = "waiting"
    if _may_be_relays_fault(relay, delivery, refusal):
        relay = _extend_run(session, relay, delivery, refusal)
    is_paused = relay is not None and relay.paused_until is not None
    max_retries = 1 if refusal.blames_address else 2
    if refusal.is_permanent and delivery.attempts >= max_retries and not is_paused:
        _blame_address(session, delivery, refusal)
    else:
        deliveries.settle(session, delivery, "waiting", "deferred")
    return is_paused


def _may_be_relays_fault(relay: SmtpRelay | None, delivery: Delivery, refusal: Refusal) -> bool:
    if delivery.priority in NEVER_IN_RUN:
        return False
    if delivery.attempts == 0 or refusal.names_limit:
        return True
    # A retry outside the run says nothing about the relay, because other mail got through since.
    return relay is not None and (relay.paused_until is not None or str(delivery.id) in relay.run)


def record_acceptance(session: Session, message_id: UUID) -> None:
    """Record that the SMTP relay accepted `message_id`. After a long pause, retry refused mail."""
    relay = lock_relay(session)
    if relay is None:
        return
    if relay.paused_until and relay.refusals > LONG_REFUSAL_STREAK:
        _restart_run(session, relay, message_id)
    session.delete(relay)


def _restart_run(session: Session, relay: SmtpRelay, accepted_id: UUID) -> None:
    """Make the run's waiting deliveries due now, with fresh attempts up to MAX_RESTARTS times."""
    # The accepted message cannot be at fault, so its other deliveries do not use up a restart.
    restarts = Delivery.restarts + case((Delivery.message_id == accepted_id, 0), else_=1)
    attempts = case((restarts > MAX_RESTARTS, Delivery.attempts), else_=0)
    refused = update(Delivery).where(relay.in_run_condition(), Delivery.state == "waiting")
    session.execute(refused.values(attempts=attempts, restarts=restarts, due_at=clock.now()))


def _extend_run(
    session: Session, relay: SmtpRelay | None, delivery: Delivery, refusal: Refusal
) -> SmtpRelay:
    now = clock.now()
    run: set[UUID] = set()
    if relay:
        run = set(session.scalars(select(Delivery.id).where(relay.in_run_condition())))
    relay = relay or SmtpRelay(id=1)
    if not run:
        relay.refusals = 0
        relay.started_at = now
    relay.run = [str(delivery_id) for delivery_id in run | {delivery.id}]
    relay.refusals += 1
    relay.reply = refusal.reply
    relay.tried_at = now
    relay.paused_until = None
    session.add(relay)
    pausing_streak = LONG_REFUSAL_STREAK if refusal.blames_address else SUSPICIOUS_REFUSAL_STREAK
    if refusal.is_of_sender or _count_recipients(session, relay) >= pausing_streak:
        # The first ten pauses are shorter than a second, since they may be for dead addresses.
        seconds = min(1.5 ** min(relay.refusals - 10, 100), MAX_PAUSE_SECONDS)
        relay.paused_until = now + timedelta(seconds=seconds)
        # Requeue the run's earlier deliveries, which failed before the relay was found at fault.
        ended = update(Delivery).where(relay.in_run_condition(), _in_doubt_condition())
        session.execute(ended.values(state="waiting", reason="deferred", due_at=now))
    return relay


def _count_recipients(session: Session, relay: SmtpRelay) -> int:
    query = select(func.count(Delivery.addressee_id.distinct())).where(relay.in_run_condition())
    return session.scalar(query) or 0


def _blame_address(session: Session, delivery: Delivery, refusal: Refusal) -> None:
    """Record a bounce, or only a failure if the refusal concerns the sender or the content."""
    reason = "no_such_address" if refusal.blames_address else reason_of(refusal.status)
    if reason == "blocked" or (refusal.is_of_content and not refusal.blames_address):
        deliveries.settle(session, delivery, "failed", "refused")
    else:
        record_bounce(session, delivery, reason)
