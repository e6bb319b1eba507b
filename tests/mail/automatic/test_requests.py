"""The event with which a service asks for a mail."""

from uuid import uuid4

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.events.dead_letters import DeadLetter
from infra.localisation import clock
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.service import MailService
from tests.contract.history import History
from tests.support.handlers import subscription_of


def handle(database: Database, history: History) -> None:
    subscription = subscription_of(MailService(), database)
    for source, entry in history.entries:
        subscription.process_feed(source, [entry])


@pytest.mark.parametrize("kind", ["list_exported", "mailing", "no_such_kind"])
def test_forbidden_request_becomes_a_dead_letter(database: Database, kind: str) -> None:
    history = History(clock.now())
    history.add("campaign.mail_requested", kind=kind, to_ids=[uuid4()])
    history.add("campaign.mail_requested", kind="proposal_outcome", to_ids=[uuid4()])

    handle(database, history)

    with database.read_only() as session:
        assert session.scalars(select(Message.kind)).all() == ["proposal_outcome"]
        dead_letter = session.scalars(select(DeadLetter)).one()
        assert "campaign may not request" in dead_letter.error
        assert dead_letter.retry_at is None


def test_requested_mail_follows_a_merge(database: Database) -> None:
    duplicate_id = uuid4()
    survivor_id = uuid4()
    history = History(clock.now())
    history.merge(duplicate_id, survivor_id)
    history.add("campaign.mail_requested", kind="host_accepted", to_ids=[duplicate_id])

    handle(database, history)

    with database.read_only() as session:
        assert session.scalars(select(Delivery.addressee_id)).all() == [survivor_id]


def test_security_notice_goes_only_to_the_id_that_was_named(database: Database) -> None:
    chair_id = uuid4()
    history = History(clock.now())
    history.merge(chair_id, uuid4())
    history.add("mail_requested", kind="list_exported", to_ids=[chair_id])

    handle(database, history)

    with database.read_only() as session:
        assert session.scalars(select(Delivery.addressee_id)).all() == [chair_id]
