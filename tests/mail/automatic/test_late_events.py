"""An event that is fetched late from the feed sends its mail once, unless it is too late."""

from collections.abc import Callable
from uuid import uuid4

import pytest
from sqlalchemy import select

from infra.localisation import clock
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.sending.repeating import count_lost_notices
from services.mail.service import MailService
from services.mail.texts.kinds import KINDS
from tests.contract.history import History, party_history
from tests.mail.harness import MailHarness
from tests.support.handlers import subscription_of


def repair(mail_harness: MailHarness, history: History) -> None:
    """Handle the history's events from their feeds, the latest first."""
    service = MailService()
    service.settings = mail_harness.settings
    subscription = subscription_of(service, mail_harness.database)
    for source, entry in reversed(history.entries):
        if entry.name in subscription.routing_keys(source):
            subscription.process_feed(source, [entry])


def test_missed_mail_is_sent_once_except_to_erased_members(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    kept = mail_harness.person().person_id
    erased = mail_harness.person().person_id
    history = History(clock.now())
    history.add("mail_requested", kind="list_exported", to_ids=[kept, erased])
    history.add("member_erased", member_id=erased)
    travel(days=6)

    for _ in range(2):
        repair(mail_harness, history)
        mail_harness.send()

    with mail_harness.database.read_only() as session:
        assert session.execute(select(Delivery.addressee_id, Delivery.state)).all() == [
            (kept, "sent")
        ]


@pytest.mark.slow
@pytest.mark.parametrize(("days", "kinds"), [(8, {"welcome"}), (31, set())])
def test_old_events_cause_only_notices(
    mail_harness: MailHarness, travel: Callable[..., None], days: int, kinds: set[str]
) -> None:
    history = party_history(clock.now(), {})
    travel(days=days)

    repair(mail_harness, history)

    with mail_harness.database.read_only() as session:
        queued = set(session.scalars(select(Message.kind)))
    assert {name for name in queued if not KINDS[name].must_arrive} == kinds
    assert "cancelled" in queued


def test_late_notice_to_a_member_is_sent(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    chair = mail_harness.person()
    history = History(clock.now())
    history.add("mail_requested", kind="list_exported", to_ids=[chair.person_id])
    travel(days=20)

    repair(mail_harness, history)
    mail_harness.send()

    assert mail_harness.state_of(chair).state == "sent"


def test_late_notice_whose_record_is_gone_is_counted(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    history = History(clock.now())
    history.add("mail_requested", kind="membership_changed", to_ids=[uuid4()])
    travel(days=20)

    repair(mail_harness, history)
    mail_harness.send()

    with mail_harness.database.read_only() as session:
        assert count_lost_notices(session) == 1
