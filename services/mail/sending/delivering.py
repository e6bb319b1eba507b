"""The stage "deliver": hands a finished e-mail to the transport, which is usually the SMTP relay.

An `Attempt` is one delivery that a sender has leased. This stage sets `attempt.result`, which the
stage "record" then stores as the delivery's state.
"""

from functools import partial

from infra.database import Database
from services.mail.messages import deliveries
from services.mail.messages.households import claim_copy
from services.mail.preferences.reminder_limit import claim_reminder
from services.mail.sending.batch import Attempt, Skipped
from services.mail.sending.composing import Composed
from services.mail.sending.transports import Transport


def deliver(database: Database, transport: Transport, attempt: Attempt, email: Composed) -> None:
    """Hand the e-mail to the mail server, and set the attempt's result. Raises ServerDown."""
    reply = transport.send(
        email.envelope, begin=partial(_commit_as_sending, database, attempt, email)
    )
    # There is no reply if `_commit_as_sending` declined.
    attempt.result = reply or Skipped.DECLINED


def _commit_as_sending(database: Database, attempt: Attempt, email: Composed) -> bool:
    """Commit the state `sending` just before the e-mail leaves, so that a crash is noticed.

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
