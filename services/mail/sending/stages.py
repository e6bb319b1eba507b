"""The stages "compose" and "deliver", for an `Attempt`: one delivery that a sender has leased.

Screening has given the attempt its `mail`. These stages set `attempt.result`, which the stage
"record" then stores as the delivery's state.
"""

from functools import partial
from typing import NamedTuple

import structlog

from infra.config import Config
from infra.contracts.languages import LANGUAGES, Language
from infra.contracts.recipients import Recipient
from infra.database import Database
from infra.security.link_tokens import digest, new_token
from services.mail.choices.reminder_limit import claim_reminder
from services.mail.messages import deliveries
from services.mail.messages.households import claim_copy
from services.mail.messages.models import Message
from services.mail.sending.batch import Attempt, Mail, Skipped
from services.mail.sending.composing import Composer
from services.mail.sending.smtp import Envelope, Outcome, Transport
from services.mail.texts.templates import template_for

log = structlog.get_logger(__name__)

Composers = dict[Language, Composer]


class Composed(NamedTuple):
    """A finished e-mail, with the hash of the token in its unsubscribe link."""

    envelope: Envelope
    recipient: Recipient
    token_digest: bytes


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
    reply = transport.send(
        email.envelope, begin=partial(_commit_as_sending, database, attempt, email)
    )
    # There is no reply if `_commit_as_sending` declined.
    attempt.result = reply or Skipped.DECLINED


def _commit_as_sending(database: Database, attempt: Attempt, email: Composed) -> bool:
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
