"""What becomes of mail when the relay takes its content, and cuts the connection."""

import re
from collections.abc import Callable
from unittest.mock import Mock
from uuid import uuid4

import pytest

from infra.contracts.recipients import Recipient
from samtal.backup.finish_restore import mark_restored
from services.mail.messages import deliveries
from services.mail.messages.models import new_message
from services.mail.messages.priorities import URGENT
from services.mail.sending.composing import Composer
from services.mail.sending.entrypoints import SendingEntrypoints
from services.mail.sending.queueing import add_deliveries
from services.mail.sending.repeating import count_lost_notices, count_unconfirmed
from services.mail.sending.transports import Outcome
from services.mail.sending.unsubscribe_links import get_preferences
from services.mail.texts.kinds import KINDS
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.harness import MailHarness, activity
from tests.servers.smtp import SmtpServer

pytestmark = pytest.mark.slow

Travel = Callable[..., None]
UNKNOWN = Outcome("unknown", "interrupted")


def queue(mail_harness: MailHarness, kind: str, prefix: str) -> Recipient:
    person = mail_harness.person(prefix)
    mail_harness.lookups.details = activity(is_cancelled=kind == "cancelled")
    if kind == "passkey_registered":
        message = new_message(id=uuid4(), kind=kind, unit="1280", is_prepared=True)
        with mail_harness.database.transaction() as session:
            session.add(message)
            session.flush()
            add_deliveries(session, message, [person.person_id])
    else:
        mail_harness.write(kind)
    return person


def run_jobs(mail_harness: MailHarness, travel: Travel, rounds: int = 6) -> None:
    for _ in range(rounds):
        SendingEntrypoints.end_interrupted_deliveries(mail_harness)
        mail_harness.send()
        travel(minutes=2)


def counts(mail_harness: MailHarness) -> dict[str, int]:
    with mail_harness.database.read_only() as session:
        return {"all": count_unconfirmed(session), "notices": count_lost_notices(session)}


@pytest.mark.parametrize("kind", ["passkey_registered", "cancelled", "moved"])
def test_notice_is_sent_again_with_the_same_message_id(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel, kind: str
) -> None:
    person = queue(mail_harness, kind, "cutonce")
    mail_harness.send()
    assert mail_harness.state_of(person) == UNKNOWN
    assert counts(mail_harness) == {"all": 0, "notices": 0}
    run_jobs(mail_harness, travel)
    first, second = smtp.received(person.email)
    assert first.email["Message-ID"] == second.email["Message-ID"]
    assert mail_harness.state_of(person) == Outcome("sent")


def test_link_in_the_first_copy_works_after_a_repeat(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    person = queue(mail_harness, "cancelled", "cutonce")
    run_jobs(mail_harness, travel)
    first, _ = smtp.received(person.email)
    (token,) = re.findall(r"#k=([\w-]+)", first.text)
    with mail_harness.database.read_only() as session:
        assert get_preferences(session, token)


def test_repeat_to_a_new_address_has_another_link(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    person = queue(mail_harness, "cancelled", "cutonce")
    mail_harness.send()
    moved = mail_harness.person(person_id=person.person_id)
    run_jobs(mail_harness, travel)
    (first,) = smtp.received(person.email)
    (second,) = smtp.received(moved.email)
    (token,) = re.findall(r"#k=([\w-]+)", first.text)
    assert token not in second.text


def test_notice_is_given_up_and_counted_after_three_repeats(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    person = queue(mail_harness, "passkey_registered", "cut")
    run_jobs(mail_harness, travel)
    assert len(smtp.received(person.email)) == 4
    assert mail_harness.state_of(person) == UNKNOWN
    assert counts(mail_harness) == {"all": 1, "notices": 1}
    travel(days=1)
    assert counts(mail_harness) == {"all": 1, "notices": 0}


def test_mailing_goes_at_most_once_and_is_counted_for_a_week(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    person = queue(mail_harness, "mailing", "cutonce")
    run_jobs(mail_harness, travel)
    assert len(smtp.received(person.email)) == 1
    assert counts(mail_harness) == {"all": 1, "notices": 0}
    travel(days=7)
    assert counts(mail_harness) == {"all": 0, "notices": 0}


def test_unconfirmed_sign_in_code_is_not_counted(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    person = mail_harness.person("cut")
    queue_sign_in_mail(mail_harness, person)
    mail_harness.send()
    assert len(smtp.received(person.email)) == 1
    assert counts(mail_harness) == {"all": 0, "notices": 0}


def test_notice_is_sent_again_after_a_crash(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel, monkeypatch: pytest.MonkeyPatch
) -> None:
    def crash(*_: object) -> None:
        raise SystemExit

    person = queue(mail_harness, "cancelled", "")
    with monkeypatch.context() as patch:
        patch.setattr(deliveries, "mark_sent", crash)
        with pytest.raises(SystemExit):
            mail_harness.send()
    run_jobs(mail_harness, travel)
    assert len(smtp.received(person.email)) == 2
    assert mail_harness.state_of(person) == Outcome("sent")


def test_notice_that_waited_in_a_backup_is_sent_after_the_restore(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    person = queue(mail_harness, "cancelled", "")
    with mail_harness.database.transaction() as session:
        mark_restored(session)
    run_jobs(mail_harness, travel)
    assert len(smtp.received(person.email)) == 1


def test_cancellation_is_sent_after_the_relay_was_down_for_weeks(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    person = queue(mail_harness, "cancelled", "")
    travel(days=20)
    mail_harness.send()
    assert len(smtp.received(person.email)) == 1


def test_notice_that_cannot_be_built_is_counted(
    mail_harness: MailHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Composer, "compose", Mock(side_effect=KeyError))
    queue(mail_harness, "passkey_registered", "")
    mail_harness.write("mailing")
    mail_harness.send()
    assert counts(mail_harness)["notices"] == 1


def test_every_urgent_security_notice_is_repeated() -> None:
    notices = [kind for kind in KINDS.values() if kind.is_security and kind.priority == URGENT]
    assert notices
    assert [kind.name for kind in notices if not kind.must_arrive] == []


def test_no_question_or_mail_of_an_officer_is_repeated() -> None:
    repeated = [kind for kind in KINDS.values() if kind.must_arrive]
    assert [kind.name for kind in repeated if kind.asks_question or kind.sent_by_officers] == []
