"""Messages that wait together, and other services that fail."""

from datetime import timedelta
from types import SimpleNamespace
from unittest.mock import Mock
from uuid import uuid4

import pytest
from nameko.exceptions import RemoteError

from infra.contracts.call import CallFailed
from infra.core.errors import Unavailable
from infra.localisation import clock
from infra.transport.rpc.client import Rpc
from services.mail.lookups import Lookups
from services.mail.messages.models import Message, morning_of, new_message
from services.mail.sending.preparation import find_due_messages, prepare_messages
from tests.mail.harness import MailHarness, activity
from tests.support.job_runs import run_job

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("kind", ["moved", "reminder"])
def test_duplicate_waiting_message_is_sent_once(mail_harness: MailHarness, smtp, kind: str) -> None:
    person = mail_harness.person()
    mail_harness.write(kind)
    mail_harness.lookups.details = activity()
    for _ in range(3):
        mail_harness.write(kind)
    mail_harness.send()
    # One for each of the two activities.
    assert len(smtp.received(person.email)) == 2


@pytest.mark.parametrize(("closes", "due"), [(8, 6), (10, 9)])
def test_invitation_waits_for_morning_unless_question_closes(
    mail_harness: MailHarness, closes: int, due: int
) -> None:
    midnight = morning_of(clock.today() + timedelta(days=2)) - timedelta(hours=9)
    opens_at, closes_at = (midnight + timedelta(hours=hour) for hour in (6, closes))
    message = new_message(id=uuid4(), kind="consultation", source="campaign", about_id=uuid4())
    with mail_harness.database.transaction() as session:
        session.add(message)
    question = SimpleNamespace(opens_at=opens_at, closes_at=closes_at)
    prepare_messages(mail_harness.database, Mock(question=lambda *_: question))
    with mail_harness.database.read_only() as session:
        assert session.get_one(Message, message.id).due_at == midnight + timedelta(hours=due)


def test_failing_message_does_not_block_others(mail_harness: MailHarness) -> None:
    participants = {"seated": [str(uuid4())], "waiting": []}
    clients = {"campaign": Mock(return_value=participants), "training": Mock()}
    clients["training"].side_effect = RemoteError("KeyError")
    with mail_harness.database.transaction() as session:
        for source in clients:
            session.add(new_message(id=uuid4(), kind="reminder", source=source, about_id=uuid4()))
    lookups = Lookups(Rpc(lambda service, *_, **__: clients[service](), lambda: "token"))
    assert run_job(lambda: prepare_messages(mail_harness.database, lookups)) == [CallFailed]
    with mail_harness.database.read_only() as session:
        assert [message.source for message in find_due_messages(session)] == ["training"]


def test_lookups_back_off_after_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    seconds = [0]

    def time_out(*_: object, **__: object) -> None:
        seconds[0] += 10
        raise Unavailable

    monkeypatch.setattr("services.mail.lookups.time", Mock(monotonic=lambda: seconds[0]))
    lookups = Lookups(Rpc(client := Mock(side_effect=time_out), lambda: "token"))
    for pause, calls in ((0, 1), (9, 1), (2, 2)):
        seconds[0] += pause
        with pytest.raises(Unavailable):
            lookups.occasion("training", uuid4())
        assert client.call_count == calls


def test_sender_pauses_while_membership_is_down(mail_harness: MailHarness) -> None:
    mail_harness.person()
    mail_harness.write()
    mail_harness.lookups.is_down = True
    assert not mail_harness.send()
