"""The stages "screen", "compose" and "deliver". Each leaves what it found in the attempts."""

from datetime import datetime
from functools import partial
from typing import NamedTuple
from uuid import UUID

import structlog
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.contracts.languages import LANGUAGES, Language
from infra.contracts.recipients import Recipient
from infra.database import Database
from infra.domain.organisation.merges import follow_merges, with_duplicates
from infra.security.encryption import Cipher
from infra.security.link_tokens import digest, new_token
from services.mail.choices.preferences import MergedPerson, resubscribed, unsubscribed
from services.mail.choices.reminder_limit import claim_reminder
from services.mail.messages import deliveries
from services.mail.messages.deliveries import Delivery
from services.mail.messages.households import claim_copy
from services.mail.messages.models import Message, restored_at
from services.mail.messages.priorities import VISITOR_PRIORITIES
from services.mail.sending.batch import Attempt, Group, Mail, Skipped
from services.mail.sending.composing import Composer
from services.mail.sending.grouping import message_of
from services.mail.sending.screening import (
    EXPIRED,
    Screening,
    outcome_for_all,
    screen,
    screen_secret,
)
from services.mail.sending.smtp import Envelope, Outcome, Transport
from services.mail.sending.stopping import pause_if_unauthorised
from services.mail.texts.contents import ContentReader
from services.mail.texts.kinds import choice_of
from services.mail.texts.templates import template_for

log = structlog.get_logger(__name__)

Composers = dict[Language, Composer]


class Composed(NamedTuple):
    """A finished e-mail, with the hash of the token in its unsubscribe link."""

    envelope: Envelope
    recipient: Recipient
    token_digest: bytes


def screen_group(settings: Config, reader: ContentReader, group: Group) -> None:
    """Give each attempt either its `mail`, or a `result` that says why it gets none.

    Raises Unavailable if a service is down.
    """
    message = message_of(group)
    addressee_ids = [
        attempt.delivery.addressee_id for attempt in group if attempt.delivery.addressee_id
    ]
    with reader.database.read_only() as session:
        restored = restored_at(session)
        opted_out = unsubscribed(session, choice_of(message), addressee_ids)
        opted_in_at = resubscribed(session, choice_of(message), addressee_ids)
        already_mailed = _find_mailed_as_duplicate(session, message, addressee_ids)

    by_addressee: dict[UUID, Attempt] = {}
    for attempt in group:
        if obstacle := _find_obstacle(settings, attempt, restored):
            attempt.result = obstacle
        elif attempt.delivery.addressee_id is None:
            attempt.result = Outcome("suppressed", "not_member")
        else:
            by_addressee[attempt.delivery.addressee_id] = attempt
    if not by_addressee:
        return

    if pause_if_unauthorised(reader.database, reader.lookups, message):
        for attempt in by_addressee.values():
            attempt.result = Skipped.DECLINED
        return

    screening = _screen_recipients(settings, reader, message, by_addressee, opted_out)
    screening.suppress_opt_outs(message, opted_in_at)
    screening.suppress_repeats(already_mailed)
    for outcome, dropped_ids in screening.dropped.items():
        for addressee_id in dropped_ids:
            by_addressee[addressee_id].result = outcome
    for addressee_id, (recipient, content) in screening.mails.items():
        by_addressee[addressee_id].mail = Mail(recipient, content)


def _find_mailed_as_duplicate(session: Session, message: Message, ids: list[UUID]) -> set[UUID]:
    """Return the members of an audience whose merged duplicate has been sent this message."""
    if message.audience is None:
        return set()
    duplicate_ids = with_duplicates(session, MergedPerson, ids) - set(ids)
    if not duplicate_ids:
        return set()
    query = select(Delivery.addressee_id).filter_by(message_id=message.id, state="sent")
    mailed_ids = duplicate_ids.intersection(
        session.scalars(query.where(Delivery.addressee_id.in_(duplicate_ids)))
    )
    return {end.last_id for end in follow_merges(session, MergedPerson, mailed_ids).values()}


def postpone(group: Group) -> None:
    """Let the attempts without a result keep their lease, so that other mail goes first."""
    for attempt in group:
        attempt.result = attempt.result or Skipped.POSTPONED


def _find_obstacle(settings: Config, attempt: Attempt, restored: datetime | None) -> Outcome | None:
    """Return the outcome if the message is stopped, has expired, or is older than a restore."""
    obstacle = outcome_for_all(attempt.message, restored)
    if obstacle == EXPIRED and settings.mail.quota:
        # A large mailing can take weeks within a quota, so waiting for room is no reason to expire.
        # Mail from public forms does expire, or a robot's backlog would never end.
        is_from_visitor = attempt.delivery.priority in VISITOR_PRIORITIES
        may_expire = attempt.delivery.was_refused or is_from_visitor
        return EXPIRED if may_expire else None
    return obstacle


def _screen_recipients(
    settings: Config,
    reader: ContentReader,
    message: Message,
    by_addressee: dict[UUID, Attempt],
    opted_out: set[UUID],
) -> Screening:
    addressee_id, attempt = next(iter(by_addressee.items()))
    # A message with a secret has only one delivery.
    if attempt.delivery.is_for_secret:
        cipher = Cipher(settings.secrets.data_keys)
        return screen_secret(reader, cipher, message, addressee_id, attempt.delivery.secret or b"")
    return screen(reader, message, list(by_addressee), opted_out & by_addressee.keys())


def load_composers(settings: Config, database: Database, message: Message) -> Composers:
    """Load the message's attachments, and its template in each language."""
    with database.read_only() as session:
        # The attachments are a deferred column, which only a message in a session can load.
        session.add(message)
        files = message.encoded_files if message.files else None
        return {
            language: Composer(
                settings,
                message.kind,
                template_for(session, message.kind, language),
                language,
                files or b"",
                is_to_prospects=message.is_to_prospects,
                is_summons=message.is_summons,
            )
            for language in LANGUAGES
        }


def compose(composers: Composers, attempt: Attempt, mail: Mail) -> Composed | None:
    """Build the attempt's e-mail. If that fails, set the attempt's result and return None."""
    composer = composers[mail.recipient.language]
    token = new_token()
    try:
        envelope = composer.compose(attempt.delivery.id, mail.recipient.email, token, mail.content)
    except UnicodeError:
        attempt.result = Outcome("failed", "unsupported_address")
        return None
    except Exception as error:
        log.error("delivery_failed", kind=attempt.message.kind, exc_info=error)
        attempt.result = Outcome("failed", "error")
        return None
    return Composed(envelope, mail.recipient, digest(token))


def deliver(database: Database, transport: Transport, attempt: Attempt, email: Composed) -> None:
    """Hand the e-mail to the mail server, and set the attempt's result. Raises ServerDown."""
    reply = transport.send(email.envelope, begin=partial(_begin, database, attempt, email))
    # There is no reply if `_begin` declined.
    attempt.result = reply or Skipped.DECLINED


def _begin(database: Database, attempt: Attempt, email: Composed) -> bool:
    """Commit the state `sending` just before the e-mail leaves, so that no crash can repeat it.

    Returns False if the e-mail must not leave after all, for example because it was stopped.
    """
    delivery_id = attempt.delivery.id
    recipient = email.recipient
    kind = attempt.kind
    with database.transaction() as session:
        if kind.is_once_per_household and not claim_copy(session, delivery_id, recipient):
            return False
        if kind.has_reminder_limit and not claim_reminder(
            session, delivery_id, recipient.person_id
        ):
            return False
        has_begun = deliveries.begin(session, delivery_id, attempt.address_id, email.token_digest)
    attempt.has_begun = has_begun
    return has_begun
