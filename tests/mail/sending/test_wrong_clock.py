"""A wrong clock neither drops mail, nor sends it early, nor keeps it waiting afterwards."""

from datetime import timedelta
from uuid import uuid4

import pytest
import time_machine
from sqlalchemy import select

from infra.config.mail_settings import Quota
from infra.database import clock_leaps
from infra.localisation import clock
from services.mail.messages.models import Message, new_message
from services.mail.messages.priorities import BULK
from services.mail.sending import quota
from services.mail.sending.misdated_mail import redate_mail
from services.mail.sending.preparation import find_due_messages
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.harness import MailHarness

pytestmark = pytest.mark.slow

YEARS = timedelta(days=3 * 365)


def test_queued_mail_waits_out_a_leap_while_new_mail_is_sent(
    mail_harness: MailHarness, smtp
) -> None:
    person = mail_harness.person()
    mail_harness.write()
    with time_machine.travel(clock.now() + YEARS):
        mail_harness.write()
        mail_harness.send()
    assert len(smtp.received(person.email)) == 1
    mail_harness.send()
    assert len(smtp.received(person.email)) == 2


@pytest.mark.parametrize("days", [3, 6])
def test_after_a_stop_new_mail_goes_at_once_and_the_rest_by_itself(
    mail_harness: MailHarness, smtp, days: int
) -> None:
    person = mail_harness.person()
    mail_harness.write()
    with time_machine.travel(clock.now() + timedelta(days=days), tick=False) as traveller:
        clock_leaps.watch_clock(mail_harness.database)
        queue_sign_in_mail(mail_harness, person)
        mail_harness.write()
        mail_harness.send()
        assert len(smtp.received(person.email)) == 2

        for _ in range(clock_leaps.HOLD // timedelta(hours=1)):
            traveller.shift(timedelta(hours=1))
            clock_leaps.watch_clock(mail_harness.database)
        mail_harness.send()
        assert len(smtp.received(person.email)) == 3


def test_scheduled_message_keeps_its_time(mail_harness: MailHarness) -> None:
    send_at = clock.now() + timedelta(days=100)
    with mail_harness.database.transaction() as session:
        session.add(new_message(id=uuid4(), kind="mailing", send_at=send_at, due_at=send_at))
    with mail_harness.database.transaction() as session:
        with time_machine.travel(clock.now() + YEARS):
            assert not find_due_messages(session)
        assert not redate_mail(session)
        assert session.scalar(select(Message.due_at)) == send_at


def test_mail_queued_under_a_wrong_clock_is_sent_afterwards(
    mail_harness: MailHarness, smtp
) -> None:
    person = mail_harness.person()
    with time_machine.travel(clock.now() + YEARS):
        mail_harness.write()
        with mail_harness.database.transaction() as session:
            session.add(new_message(id=(unprepared_id := uuid4()), kind="mailing"))
            quota.reserve(session, 100, BULK)
    with mail_harness.database.transaction() as session:
        assert redate_mail(session)
        assert not redate_mail(session)
        assert [message.id for message in find_due_messages(session)] == [unprepared_id]
        assert quota.find_renewal(session, Quota(100, timedelta(hours=1))) is None
    mail_harness.send()
    assert len(smtp.received(person.email)) == 1


def test_clock_that_is_behind_redates_no_mail(mail_harness: MailHarness) -> None:
    mail_harness.person()
    mail_harness.write()
    with time_machine.travel(clock.now() - YEARS), mail_harness.database.transaction() as session:
        assert not redate_mail(session)
