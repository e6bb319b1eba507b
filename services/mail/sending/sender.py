"""Sends the due deliveries in small batches over one connection, within the rate limit."""

import math
import time
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from uuid import UUID

import structlog
from sqlalchemy.orm import Session

from infra.config import Config
from infra.contracts.languages import LANGUAGES, Language
from infra.contracts.recipients import Recipient
from infra.core.errors import Unavailable
from infra.database import Database
from infra.database.job_records import take
from infra.database.queries import rows_by_id
from infra.observability import outages
from infra.security.encryption import Cipher
from infra.security.link_tokens import digest, new_token
from services.mail.choices.preferences import resubscribed, unsubscribed
from services.mail.choices.reminder_limit import claim_reminder
from services.mail.messages import deliveries
from services.mail.messages.deliveries import Delivery
from services.mail.messages.households import claim_copy
from services.mail.messages.kinds import CODE, KINDS
from services.mail.messages.models import Message, restored_at
from services.mail.sending import quota, relay
from services.mail.sending.composing import Composer
from services.mail.sending.refusals import Refusal
from services.mail.sending.screening import EXPIRED, outcome_for_all, screen, screen_secret
from services.mail.sending.smtp import (
    ConnectionExhausted,
    Outcome,
    ServerDown,
    Transport,
    has_reached_recipient,
    open_transport,
)
from services.mail.sending.stopping import pause_if_unauthorised
from services.mail.texts.contents import Content, ContentReader
from services.mail.texts.templates import template_for

MAX_PAUSE_SECONDS = 15.0


class RateLimiter:
    """Limits all senders of a process to `rate` messages a second. A rate of 0 holds all mail."""

    def __init__(self, rate: int) -> None:
        self._interval_seconds = 1 / rate if rate else math.inf
        self._next_at = 0.0
        self._backoffs: dict[int, tuple[float, float]] = {}

    def wait(self) -> None:
        """Sleep until one more message keeps within the rate."""
        now = time.monotonic()
        leaves_at = max(now, self._next_at)
        self._next_at = leaves_at + self._interval_seconds
        time.sleep(leaves_at - now)

    def is_paused(self, priority: int) -> bool:
        paused_until, _ = self._backoffs.get(priority, (0, 0))
        return math.isinf(self._interval_seconds) or time.monotonic() < paused_until

    def pause(self, priority: int) -> None:
        """Back off while the SMTP relay is down. Each priority has a backoff of its own."""
        _, seconds = self._backoffs.get(priority, (0, 0))
        seconds = min(seconds * 2 or 0.5, MAX_PAUSE_SECONDS)
        self._backoffs[priority] = time.monotonic() + seconds, seconds

    def resume(self) -> None:
        self._backoffs.clear()


log = structlog.get_logger(__name__)

BATCH_SIZE = 25

BATCH_SECONDS = 3
"""The time limit for a batch, and separately for each message in it. Unsent mail is requeued.

A batch can thus take twice this time, which must fit in a graceful shutdown.
"""


class RelayState(Enum):
    """What a batch knows about the SMTP relay."""

    ACCEPTING = auto()
    REFUSING = auto()
    """It has refused mail since it last accepted any."""
    PAUSED = auto()
    """A refusal in this batch has paused sending, so the rest of the batch must wait."""


@dataclass
class Batch:
    """The progress of one batch of e-mails.

    `outcomes` has the outcome of each tried or dropped delivery, for the log.
    """

    relay: RelayState = RelayState.ACCEPTING
    reservation_id: UUID | None = None
    quota_used: int = 0
    outcomes: dict[UUID, Outcome] = field(default_factory=dict)

    def may_continue(self, deadline: float) -> bool:
        return time.monotonic() < deadline and self.relay is not RelayState.PAUSED


@dataclass
class Sender:
    settings: Config
    database: Database
    reader: ContentReader
    limiter: RateLimiter
    _batch: Batch = field(default_factory=Batch, init=False)

    def send_batch(self, priorities: Collection[int]) -> bool:
        """Send the next due deliveries. Returns False if none could be tried."""
        # Claim before connecting, since several senders may have seen the same waiting mail.
        if not (claimed := self._claim(priorities)):
            return False
        try:
            has_progressed = self._connect_and_send(claimed)
        except ConnectionExhausted:
            has_progressed = True
        except ServerDown as error:
            outages.mail_server().failed(error, "sender")
            self.limiter.pause(min(priorities))
            return False
        outages.mail_server().succeeded("sender")
        self.limiter.resume()
        return has_progressed

    def _claim(self, priorities: Collection[int]) -> dict[UUID, list[Delivery]]:
        mail = self.settings.mail
        limit = min(BATCH_SIZE, mail.rate * BATCH_SECONDS)
        with self.database.transaction() as session:
            relay_row = relay.read_relay(session)
            if mail.quota or relay_row:
                relay_row = relay.lock_relay(session)
            self._batch = Batch(RelayState.REFUSING if relay_row else RelayState.ACCEPTING)
            if mail.quota:
                priority = relay.next_priority(session, mail.quota, priorities)
                if priority is None:
                    return {}
                priorities = [priority]
                limit = min(limit, quota.count_remaining(session, mail.quota, priority))
            if relay_row and relay_row.paused_until:
                claimed = relay.claim_probe(session, relay_row, priorities)
            else:
                claimed = deliveries.claim(session, priorities, limit)
            if mail.quota and claimed:
                count = sum(map(len, claimed.values()))
                self._batch.reservation_id = quota.reserve(session, count, min(priorities))
            return claimed

    def _connect_and_send(self, claimed: dict[UUID, list[Delivery]]) -> bool:
        try:
            # Connect before screening, so that no address is read while nothing can be sent.
            with open_transport(self.settings) as transport:
                return self._send_claimed(transport, claimed)
        finally:
            self._release([delivery.id for due in claimed.values() for delivery in due])
            if (limit := self.settings.mail.quota) and self._batch.reservation_id:
                with self.database.transaction() as session:
                    quota.record_use(
                        session, limit, self._batch.reservation_id, self._batch.quota_used
                    )

    def _send_claimed(self, transport: Transport, claimed: dict[UUID, list[Delivery]]) -> bool:
        party = self.reader.lookups.party_name(self.reader.party)
        self.reader = replace(self.reader, party=party)
        if len(claimed) > 1:
            self._combine_welcomes(claimed)
        deadline = time.monotonic() + BATCH_SECONDS
        has_progressed = False
        while claimed and self._batch.may_continue(deadline):
            message_id = next(iter(claimed))
            # Tell the job which message to blame if sending raises.
            take(Message.id, message_id)
            # On failure these stay leased, so that other messages are sent first.
            due = claimed.pop(message_id)
            try:
                self._send_together(transport, due)
                has_progressed = True
            except Unavailable:
                continue
            except Exception as error:
                if isinstance(error, ServerDown) or due[-1].message_id == message_id:
                    raise
                # One bad welcome must not hold up those that it was combined with.
                claimed |= {delivery.message_id: [delivery] for delivery in due}
        return has_progressed

    def _combine_welcomes(self, claimed: dict[UUID, list[Delivery]]) -> None:
        """Move the current welcomes into one entry, since they differ only in their recipient."""
        with self.database.read_only() as session:
            messages = rows_by_id(session, Message, claimed)
            restored = restored_at(session)
        welcomes = [
            message for message in messages.values() if KINDS[message.kind].is_screened_together
        ]
        ids = [welcome.id for welcome in welcomes if outcome_for_all(welcome, restored) is None]
        for other in ids[1:]:
            if claimed[other][0].person_id not in {
                delivery.person_id for delivery in claimed[ids[0]]
            }:
                claimed[ids[0]] += claimed.pop(other)

    def _send_together(self, transport: Transport, due: list[Delivery]) -> None:
        with self.database.read_only() as session:
            messages = rows_by_id(
                session, Message, {delivery.message_id for delivery in due}
            ).values()
        try:
            # The newest stands for all, so that no welcome expires with an older one.
            self._screen_and_send(transport, max(messages, key=lambda message: message.due_at), due)
        finally:
            for message in messages:
                _log_outcomes(message, due, self._batch.outcomes)

    def _screen_and_send(self, transport: Transport, message: Message, due: list[Delivery]) -> None:
        ids = {delivery.person_id: delivery.id for delivery in due if delivery.person_id}
        with self.database.read_only() as session:
            session.add(message)
            outcome = outcome_for_all(message, restored_at(session))
            opted_out = unsubscribed(session, message.choice, ids)
            opted_in_at = resubscribed(session, message.choice, ids)
            composers = {
                language: self._composer(session, message, language) for language in LANGUAGES
            }
        # A large mailing can take weeks within a quota, so only its refused deliveries expire.
        if outcome == EXPIRED and self.settings.mail.quota:
            self._drop([delivery.id for delivery in due if delivery.was_refused], outcome)
            outcome = None
        if outcome is not None:
            self._drop([delivery.id for delivery in due], outcome)
            return
        if pause_if_unauthorised(self.database, self.reader.lookups, message):
            return
        self._drop([e.id for e in due if not e.person_id], Outcome("suppressed", "not_member"))
        # A message with a secret has only one delivery.
        if (person_id := due[0].person_id) and due[0].is_for_secret:
            cipher = Cipher(self.settings.secrets.data_keys)
            secret = due[0].secret or b""
            screening = screen_secret(self.reader, cipher, message, person_id, secret)
        else:
            screening = screen(self.reader, message, [*ids], opted_out)
            screening.suppress_opt_outs(message, opted_in_at)
        for outcome, person_ids in screening.dropped.items():
            self._drop([ids[person_id] for person_id in person_ids], outcome)
        unsent = {ids[person_id]: mail for person_id, mail in screening.mails.items()}
        deadline = time.monotonic() + BATCH_SECONDS
        try:
            for delivery_id, (recipient, content) in [*unsent.items()]:
                if self._batch.may_continue(deadline):
                    composer = composers[recipient.language]
                    self._deliver(transport, composer, delivery_id, recipient, content)
                    del unsent[delivery_id]
        finally:
            self._release(unsent)

    def _composer(self, session: Session, message: Message, language: Language) -> Composer:
        template = template_for(session, message.kind, language)
        files = message.encoded_files if message.files else None
        flags = {"is_to_prospects": message.is_to_prospects, "is_summons": message.is_summons}
        return Composer(self.settings, message.kind, template, language, files or b"", **flags)

    def _deliver(
        self,
        transport: Transport,
        composer: Composer,
        delivery_id: UUID,
        recipient: Recipient,
        content: Content,
    ) -> None:
        token = new_token()
        has_begun = False
        address_id = recipient.address_id if KINDS[composer.kind].flags_address else None

        def begin() -> bool:
            nonlocal has_begun
            with self.database.transaction() as session:
                kind = KINDS[composer.kind]
                if kind.is_once_per_household and not claim_copy(session, delivery_id, recipient):
                    return False
                is_limited = kind.has_reminder_limit
                if is_limited and not claim_reminder(session, delivery_id, recipient.person_id):
                    return False
                has_begun = deliveries.begin(session, delivery_id, address_id, digest(token))
            self._batch.quota_used += has_begun
            return has_begun

        try:
            envelope = composer.compose(delivery_id, recipient.email, token, content)
        except Exception as error:
            self._drop([delivery_id], _composing_failure(error, composer.kind))
            return
        self.limiter.wait()
        outcome = transport.send(envelope, begin)
        if outcome is None:
            # `begin` declined, so nothing was sent.
            return
        if isinstance(outcome, Outcome) and outcome.state == "sent":
            self._record_sent(delivery_id, outcome, content)
            self._record_relay_accepts(composer.kind, delivery_id)
            return
        if isinstance(outcome, Refusal) and has_begun:
            self._batch.quota_used -= 1
        states = deliveries.BEGUN if has_begun else ("waiting",)
        self._record_failure(delivery_id, states, outcome, address_id)

    def _record_sent(self, delivery_id: UUID, outcome: Outcome, content: Content) -> None:
        self._batch.outcomes[delivery_id] = outcome
        with self.database.transaction() as session:
            was_recorded = deliveries.mark_sent(session, delivery_id, outcome.reason)
            if (
                was_recorded
                and content.offered_id
                and has_reached_recipient(outcome, self.settings)
            ):
                delivery = session.get_one(Delivery, delivery_id)
                deliveries.record_offer(session, delivery, content.offered_id)

    def _record_relay_accepts(self, kind: str, delivery_id: UUID) -> None:
        if self._batch.relay is RelayState.REFUSING and KINDS[kind].priority != CODE:
            with self.database.transaction() as session:
                relay.record_acceptance(session, session.get_one(Delivery, delivery_id).message_id)
            self._batch.relay = RelayState.ACCEPTING

    def _record_failure(
        self,
        delivery_id: UUID,
        states: Collection[str],
        outcome: Outcome | Refusal,
        address_id: UUID | None,
    ) -> None:
        """Store why an e-mail was not sent, unless a bounce or erasure took it out of `states`."""
        with self.database.transaction() as session:
            relay_row = relay.lock_relay(session)
            delivery = session.get_one(Delivery, delivery_id, with_for_update=True)
            if delivery.state not in states:
                return
            delivery.address_id = address_id if delivery.person_id else None
            if isinstance(outcome, Refusal):
                is_paused = relay.record_refusal(session, relay_row, delivery, outcome)
                self._batch.relay = RelayState.PAUSED if is_paused else RelayState.REFUSING
            else:
                deliveries.settle(session, delivery, *outcome)
        self._batch.outcomes[delivery_id] = Outcome(delivery.state, delivery.reason)

    def _release(self, ids: Collection[UUID]) -> None:
        if ids:
            with self.database.transaction() as session:
                deliveries.release(session, ids)

    def _drop(self, ids: Sequence[UUID], outcome: Outcome) -> None:
        if ids:
            with self.database.transaction() as session:
                dropped = deliveries.settle_waiting(session, Delivery.id.in_(ids), *outcome)
            self._batch.outcomes |= dict.fromkeys(dropped, outcome)


def _log_outcomes(message: Message, due: list[Delivery], outcomes: dict[UUID, Outcome]) -> None:
    # A line about a sign-in code would reveal that the typed address is a member's.
    if KINDS[message.kind].priority == CODE:
        return
    about = {"kind": message.kind, "correlation_id": message.correlation_id}
    own = [
        delivery.id
        for delivery in due
        if delivery.message_id == message.id and delivery.id in outcomes
    ]
    for (state, reason), count in Counter(map(outcomes.pop, own)).items():
        if state == "sent":
            log.info("mail_sent", **about, count=count, reason=reason)
        elif state == "waiting":
            log.info("mail_deferred", **about, count=count, reason=reason)
        elif state == "unknown":
            log.info("mail_unconfirmed", **about, count=count, reason=reason)
        else:
            log.info("mail_not_sent", **about, count=count, state=state, reason=reason)


def _composing_failure(error: Exception, kind: str) -> Outcome:
    if isinstance(error, UnicodeError):
        return Outcome("failed", "unsupported_address")
    log.error("delivery_failed", kind=kind, exc_info=error)
    return Outcome("failed", "error")
