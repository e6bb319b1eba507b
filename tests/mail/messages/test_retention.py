from datetime import timedelta
from uuid import uuid4

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.preferences.preferences import read_preferences
from services.mail.sending.retention import delete_old_messages
from services.mail.sending.unsubscribe_links import unsubscribe
from tests.mail.factories import stored_delivery, stored_message, stored_token


def test_retention_deletes_messages_in_batches_and_keeps_choices(session: Session) -> None:
    old, recent = (
        stored_message(session, created_at=clock.now() - timedelta(days=days))
        for days in (401, 399)
    )
    person_id = uuid4()
    kept = stored_delivery(session, recent, uuid4())
    unsubscribe(session, stored_token(session, person_id, old))
    for _ in range(2):
        stored_delivery(session, old, uuid4())
    assert delete_old_messages(session, limit=2)
    assert len(session.scalars(select(Delivery.id)).all()) == 2
    assert [delete_old_messages(session, limit=2) for _ in range(3)] == [True, True, False]
    assert session.scalars(select(Message.id)).all() == [recent.id]
    assert session.scalars(select(Delivery.id)).all() == [kept.id]
    assert not read_preferences(session, person_id)["mailings"]


def test_mail_to_authors_of_proposals_is_deleted_a_day_after_it_was_sent(session: Session) -> None:
    created_at = clock.now() - RETENTION.forms - timedelta(minutes=1)
    sent, unsent = (
        stored_message(session, kind="proposal_outcome", created_at=created_at) for _ in range(2)
    )
    stored_delivery(session, sent, uuid4(), state="sent")
    stored_delivery(session, unsent, uuid4(), state="waiting")

    while delete_old_messages(session):
        pass

    assert session.scalars(select(Message.id)).all() == [unsent.id]
