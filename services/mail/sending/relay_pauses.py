"""Decides whether refused mail is the SMTP relay's fault, and pauses sending while it is.

A *run* is the deliveries that were refused since the relay last accepted a message. For example,
the relay starts to answer "550 Relaying denied" during a mailing:

1. The first four recipients are treated as bad addresses. Each is retried twice, and then fails.
2. The fifth makes the relay the suspect, so sending pauses. Those of the four that have failed are
   queued again, and no refusal fails a delivery for as long as the pause lasts.
3. One delivery at a time, a *probe*, tests the relay. Each refused probe makes the pause longer.
4. The first mail that is accepted ends the run and the pause. If the run was long, its deliveries
   are *restarted*: they are due at once, and their `attempts` start from 0.

    this count                                   decides
    the run's distinct recipients                whether to pause
    `relay.refusals`, which includes retries     how long to pause, and whether the run is long
    `delivery.attempts`, its earlier refusals    when the delivery fails
    `delivery.restarts`                          whether it can be restarted once more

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

SUSPICIOUS_RUN = 5
"""After this many refused recipients in a row, the SMTP relay is considered to be at fault."""

LONG_RUN = 12
"""After this many refused recipients in a row, even "no such address" is blamed on the relay."""

LONG_RUN_REFUSALS = LONG_RUN
"""With more refusals than this, a run is also probed with retries, and ends with a restart."""

MAX_RESTARTS = 2
"""How many times a refused delivery gets a fresh set of attempts when the SMTP relay recovers.

A delivery that is still refused after that is presumed to be at fault itself.
"""

RETRIES_OF_DEAD_ADDRESS = 1
RETRIES_OF_OTHER_REFUSAL = 2
"""How often a permanent refusal is retried: once if it says "no such address", otherwise twice."""

MAX_PAUSE_SECONDS = 120
PROBE_INTERVAL = timedelta(seconds=1)

NEVER_IN_RUN = (CODE, *VISITOR_PRIORITIES)
"""The priorities of mail that a stranger can cause: sign-in codes, and visitors' mail."""

TRIED_DURING_PAUSE = (CODE, OTHER_SECRET, *VISITOR_PRIORITIES)
"""The priorities of codes and links, which soon expire and which somebody is waiting for."""


class SmtpRelay(Base):
    """The current run. The table has this one row during a run, and is otherwise empty.

    A `relay` that is None therefore means that there is no run. Sending is paused for as long as
    `paused_until` is set, even if that time has passed, because it is the time of the next probe.

    `reply` is the latest refusal's text, and `tried_at` the time of the latest refusal or probe.
    """

    __tablename__ = "smtp_relay"

    id: Mapped[int] = mapped_column(primary_key=True)
    run: Mapped[list[str]] = mapped_column(JSON)  # The ids of the refused deliveries.
    refusals: Mapped[int]
    reply: Mapped[str] = mapped_column(String(MAX_REPLY_LENGTH))
    started_at: Mapped[datetime] = mapped_column(UtcDateTime)
    tried_at: Mapped[datetime] = mapped_column(UtcDateTime)
    paused_until: Mapped[datetime | None] = mapped_column(UtcDateTime)

    @property
    def is_paused(self) -> bool:
        return self.paused_until is not None

    def in_run_condition(self) -> ColumnElement[bool]:
        """Match the run's deliveries that are still to be sent, or that can be queued again."""
        open_condition = Delivery.state.in_(("waiting", deliveries.SENDING))
        return Delivery.id.in_([UUID(delivery_id) for delivery_id in self.run]) & (
            open_condition | _requeueable_condition()
        )


def _requeueable_condition() -> ColumnElement[bool]:
    """Match the deliveries that failed by a refusal, and can be requeued if the relay is at fault.

    Sign-in codes and invitations, which have `expires_at`, cannot: failing deletes their secret.
    """
    # "returned" with a `sent_at` is a bounce that came back later, after the relay had accepted it.
    refused_condition = Delivery.reason.in_(("refused", "returned")) & Delivery.sent_at.is_(None)
    return refused_condition & Delivery.expires_at.is_(None)


def find_paused_relay(session: Session) -> SmtpRelay | None:
    """Return the run if it `is_paused`, unless all its deliveries have ended, as by expiring."""
    relay = read_relay(session)
    if relay and relay.is_paused and _count_recipients(session, relay):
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

    Between two probes, only codes, links and new mail may go. Mail is new if it is untried and
    became due after the latest probe. It is tried in case the relay refuses only older mail.
    """
    if relay and _awaits_next_probe(relay):
        newly_due_condition = (Delivery.attempts == 0) & (Delivery.due_at > relay.tried_at)
        return Delivery.priority.in_(TRIED_DURING_PAUSE) | newly_due_condition
    return true()


def _awaits_next_probe(relay: SmtpRelay) -> bool:
    # If the clock is set back an hour, `tried_at` lies in the future. Allow a probe at once then,
    # instead of waiting for that hour too.
    return relay.paused_until is not None and relay.tried_at <= clock.now() < relay.paused_until


def claim_probe(session: Session, relay: SmtpRelay, priorities: Collection[int]) -> list[Delivery]:
    """Reserve one delivery with which to test whether the SMTP relay accepts mail again."""
    # Normally probe with the least tried delivery, since the refused ones may have dead addresses.
    # But a greylisting server refuses every first attempt, and accepts only a retry. In a long run,
    # every other probe is therefore the most tried delivery.
    is_turn_of_retry = relay.refusals > LONG_RUN_REFUSALS and relay.refusals % 2 == 1
    by_attempts = Delivery.attempts.desc() if is_turn_of_retry else Delivery.attempts.asc()
    order = (by_attempts, Delivery.due_at.desc())
    claimed = deliveries.claim(session, priorities, 1, sendable_condition(relay), order=order)
    if claimed and _can_join_run(claimed[0]):
        # Keep the other senders from probing at the same time.
        relay.tried_at = clock.now()
        relay.paused_until = relay.tried_at + PROBE_INTERVAL
    return claimed


def _can_join_run(delivery: Delivery) -> bool:
    return delivery.priority not in NEVER_IN_RUN


def record_refusal(
    session: Session, relay: SmtpRelay | None, delivery: Delivery, refusal: Refusal
) -> bool:
    """Defer or fail a refused delivery (locked by the caller). Returns True if sending pauses."""
    if delivery.priority == CODE:  # A sign-in code is retried until it expires.
        deliveries.settle(session, delivery, "waiting", "deferred")
        return False
    # The delivery is no longer being sent. The queries about the run see it in this state.
    delivery.state = "waiting"
    if _may_be_relays_fault(relay, delivery, refusal):
        relay = _add_to_run(session, relay, delivery, refusal)
        # Each refusal decides anew whether to pause. In a run of 7 recipients, "Relaying denied"
        # pauses sending, whereas "no such address", which needs 12, lifts the pause.
        relay.paused_until = None
        if _is_relay_at_fault(session, relay, refusal):
            _pause(session, relay)
    is_paused = relay is not None and relay.is_paused
    max_retries = RETRIES_OF_DEAD_ADDRESS if refusal.blames_address else RETRIES_OF_OTHER_REFUSAL
    if refusal.is_permanent and delivery.attempts >= max_retries and not is_paused:
        _give_up(session, delivery, refusal)
    else:
        # This schedules the retry, and adds 1 to `delivery.attempts`.
        deliveries.settle(session, delivery, "waiting", "deferred")
    return is_paused


def _may_be_relays_fault(relay: SmtpRelay | None, delivery: Delivery, refusal: Refusal) -> bool:
    if not _can_join_run(delivery):
        return False
    is_first_attempt = delivery.attempts == 0
    if is_first_attempt or refusal.names_limit:  # Such as "daily quota exceeded".
        return True
    # This was a retry. If the delivery is not in the current run, the relay has accepted other mail
    # since it first refused this one. That points to the address, unless sending is paused anyway.
    if relay is None:
        return False
    return relay.is_paused or str(delivery.id) in relay.run


def record_acceptance(session: Session, message_id: UUID) -> None:
    """Record that the SMTP relay accepted `message_id`. After a long pause, retry refused mail."""
    relay = lock_relay(session)
    if relay is None:
        return
    if relay.is_paused and relay.refusals > LONG_RUN_REFUSALS:
        _restart_run(session, relay, message_id)
    session.delete(relay)


def _restart_run(session: Session, relay: SmtpRelay, accepted_message_id: UUID) -> None:
    """Make the run's waiting deliveries due now, with fresh attempts up to MAX_RESTARTS times."""
    # Restarts are limited because a message's content may be what the relay refuses. The message
    # that has just been accepted is evidently fine, so its deliveries restart without counting.
    accepted_message_condition = Delivery.message_id == accepted_message_id
    restarts = Delivery.restarts + case((accepted_message_condition, 0), else_=1)
    # A delivery's first two restarts set its `attempts` to 0. From the third on, it keeps them.
    attempts = case((restarts > MAX_RESTARTS, Delivery.attempts), else_=0)
    refused = update(Delivery).where(relay.in_run_condition(), Delivery.state == "waiting")
    session.execute(refused.values(attempts=attempts, restarts=restarts, due_at=clock.now()))


def _add_to_run(
    session: Session, relay: SmtpRelay | None, delivery: Delivery, refusal: Refusal
) -> SmtpRelay:
    """Add a refused delivery to the run, and count the refusal.

    Deliveries that have since ended in other ways, for example by expiring, are dropped from the
    run. If none remains, a new run begins.
    """
    now = clock.now()
    remaining_ids: set[UUID] = set()
    if relay:
        remaining_ids = set(session.scalars(select(Delivery.id).where(relay.in_run_condition())))
    else:
        relay = SmtpRelay(id=1)
    if not remaining_ids:
        relay.refusals = 0
        relay.started_at = now
    relay.run = [str(delivery_id) for delivery_id in remaining_ids | {delivery.id}]
    relay.refusals += 1
    relay.reply = refusal.reply
    relay.tried_at = now
    session.add(relay)
    return relay


def _is_relay_at_fault(session: Session, relay: SmtpRelay, refusal: Refusal) -> bool:
    if refusal.is_of_sender:  # The relay refused our own address, so no recipient is to blame.
        return True
    pausing_length = LONG_RUN if refusal.blames_address else SUSPICIOUS_RUN
    return _count_recipients(session, relay) >= pausing_length


def _pause(session: Session, relay: SmtpRelay) -> None:
    """Pause sending, and requeue the deliveries that failed before the relay was found at fault."""
    relay.paused_until = relay.tried_at + _pause_length(relay.refusals)
    failed = update(Delivery).where(relay.in_run_condition(), _requeueable_condition())
    session.execute(failed.values(state="waiting", reason="deferred", due_at=relay.tried_at))


def _pause_length(refusals: int) -> timedelta:
    """Return 0.13 seconds after 5 refusals, 1 second after 10, and two minutes from 22 on.

    The first pauses are short, because the cause may still be a row of dead addresses.
    """
    exponent = min(refusals - 10, 100)  # The limit prevents an overflow.
    return timedelta(seconds=min(1.5**exponent, MAX_PAUSE_SECONDS))


def _count_recipients(session: Session, relay: SmtpRelay) -> int:
    query = select(func.count(Delivery.addressee_id.distinct())).where(relay.in_run_condition())
    return session.scalar(query) or 0


def _give_up(session: Session, delivery: Delivery, refusal: Refusal) -> None:
    """Record a bounce, or only a failure if the refusal concerns the sender or the content."""
    reason = "no_such_address" if refusal.blames_address else reason_of(refusal.status)
    is_about_sender = reason == "blocked"
    is_about_content = refusal.is_of_content and not refusal.blames_address
    if is_about_sender or is_about_content:
        deliveries.settle(session, delivery, "failed", "refused")
    else:
        record_bounce(session, delivery, reason)
