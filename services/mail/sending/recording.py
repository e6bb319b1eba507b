"""The stage "record": stores the attempts' results, and returns what a batch did not use.

    `attempt.result`   what happened                        what becomes of the delivery
    Outcome            it was dropped, or got a reply       it gets the outcome's state and reason
    Refusal            the SMTP relay refused it            `relay_pauses.py` defers or fails it
    Skipped            an earlier stage held it back        it is retried when its lease expires
    Requeued           it is a visitor's mail               it gets that priority, and is due
    None               the batch ended before it was tried  `close_batch` requeues it at once

Whatever is stored is also noted in `attempt.recorded`, from which `close_batch` writes the log.
"""

import time
from collections import Counter, defaultdict
from uuid import UUID

import structlog

from infra import tracing
from infra.config import Config
from infra.database import Database
from services.mail.messages import course_offers, deliveries
from services.mail.messages.deliveries import Delivery
from services.mail.messages.priorities import CODE
from services.mail.sending import quota, relay_pauses
from services.mail.sending.batch import Attempt, Batch, Group, RelayState, Requeued, Skipped
from services.mail.sending.refusals import Refusal
from services.mail.sending.transports import Outcome, has_reached_recipient

log = structlog.get_logger(__name__)


def record_dropped(database: Database, attempts: Group) -> None:
    """Store the results of the attempts that ended before they reached the mail server."""
    by_outcome: dict[Outcome, Group] = defaultdict(list)
    for attempt in attempts:
        if isinstance(attempt.result, Outcome):
            by_outcome[attempt.result].append(attempt)
    for outcome, dropped in by_outcome.items():
        dropped_condition = Delivery.id.in_([attempt.delivery.id for attempt in dropped])
        with database.transaction() as session:
            settled_ids = deliveries.settle_waiting(session, dropped_condition, *outcome)
        for attempt in dropped:
            if attempt.delivery.id in settled_ids:
                attempt.recorded = outcome


def record_requeued(database: Database, attempts: Group) -> None:
    """Return the attempts that screening gave another priority to the queue."""
    ids_by_priority: dict[int, list[UUID]] = defaultdict(list)
    for attempt in attempts:
        if isinstance(attempt.result, Requeued):
            ids_by_priority[attempt.result.priority].append(attempt.delivery.id)
    for priority, ids in ids_by_priority.items():
        with database.transaction() as session:
            deliveries.requeue(session, ids, priority)


def record_reply(settings: Config, database: Database, batch: Batch, attempt: Attempt) -> None:
    """Store the mail server's reply to one e-mail, and what the reply says about the relay."""
    result = attempt.result
    if result is None or isinstance(result, Skipped | Requeued):
        return  # The e-mail was untried or held back, so there is no reply.
    if isinstance(result, Outcome) and result.state == "sent":
        _record_sent(settings, database, attempt, result)
        _record_relay_accepts(database, batch, attempt)
    else:
        _record_failure(database, batch, attempt, result)


def _record_sent(settings: Config, database: Database, attempt: Attempt, outcome: Outcome) -> None:
    attempt.recorded = outcome
    course_session_id = attempt.mail.content.offered_id if attempt.mail else None
    with database.transaction() as session:
        is_marked = deliveries.mark_sent(session, attempt.delivery.id, outcome.reason)
        if is_marked and course_session_id and has_reached_recipient(outcome, settings):
            # The e-mail invited to a course session, so it counts as an offer of training.
            delivery = session.get_one(Delivery, attempt.delivery.id)
            course_offers.record_offer(session, delivery, course_session_id)


def _record_relay_accepts(database: Database, batch: Batch, attempt: Attempt) -> None:
    """End the relay's run of refusals, and with it any pause, because it has accepted an e-mail.

    A sign-in code ends nothing, because only members are sent one. A stranger could otherwise
    request a code for somebody's e-mail address, and learn from the pause's end that it was sent.
    """
    if batch.relay is RelayState.REFUSING and attempt.delivery.priority != CODE:
        with database.transaction() as session:
            relay_pauses.record_acceptance(session, attempt.message.id)
        batch.relay = RelayState.ACCEPTING


def _record_failure(
    database: Database, batch: Batch, attempt: Attempt, failure: Outcome | Refusal
) -> None:
    # `has_begun` means that the state "sending" was committed before the failure.
    expected_states = deliveries.BEGUN if attempt.has_begun else ("waiting",)
    with database.transaction() as session:
        relay_row = relay_pauses.lock_relay(session)
        delivery = session.get_one(Delivery, attempt.delivery.id, with_for_update=True)
        if delivery.state not in expected_states:
            # A bounce or an erasure has settled the delivery meanwhile.
            return
        # `address_id` says which e-mail address a bounce counts against. An erasure clears it
        # together with the person's id, and it must not be stored again after that.
        is_recipient_erased = delivery.addressee_id is None
        delivery.address_id = None if is_recipient_erased else attempt.address_id
        if isinstance(failure, Refusal):
            is_paused = relay_pauses.record_refusal(session, relay_row, delivery, failure)
            batch.relay = RelayState.PAUSED if is_paused else RelayState.REFUSING
        else:
            deliveries.settle(session, delivery, *failure)
    attempt.recorded = Outcome(delivery.state, delivery.reason)


def close_batch(settings: Config, database: Database, batch: Batch) -> None:
    """Log the results, requeue the untried deliveries, and give back the unused quota."""
    _log_outcomes(batch)
    untried_ids = [attempt.delivery.id for attempt in batch.attempts if attempt.result is None]
    if untried_ids:
        with database.transaction() as session:
            deliveries.release(session, untried_ids)
    if settings.mail.quota and batch.reservation_id:
        used = sum(attempt.may_have_left for attempt in batch.attempts)
        with database.transaction() as session:
            quota.record_use(session, settings.mail.quota, batch.reservation_id, used)


def _outcome_to_log(batch: Batch, attempt: Attempt) -> Outcome | None:
    """Return what was stored, or else the fault that keeps the delivery waiting, if any."""
    if attempt.result is Skipped.POSTPONED:
        return Outcome("waiting", "lookup_failed")
    if attempt.result is None and batch.is_server_down:
        return Outcome("waiting", "server_down")
    return attempt.recorded


def _log_outcomes(batch: Batch) -> None:
    """Log one line for each message and outcome."""
    counts = Counter(
        (attempt.message, outcome)
        for attempt in batch.attempts
        if attempt.is_logged and (outcome := _outcome_to_log(batch, attempt))
    )
    ms = round((time.monotonic() - batch.claimed_at) * 1000, 2)
    for (message, (state, reason)), count in counts.items():
        about = {
            "kind": message.kind,
            "correlation_id": message.correlation_id,
            "trace_id": tracing.trace_id(message.traceparent),
            "ms": ms,
        }
        if state == "sent":
            log.info("mail_sent", **about, count=count, reason=reason)
        elif state == "waiting":
            log.info("mail_deferred", **about, count=count, reason=reason)
        elif state == "unknown":
            log.info("mail_unconfirmed", **about, count=count, reason=reason)
        else:
            log.info("mail_not_sent", **about, count=count, state=state, reason=reason)
