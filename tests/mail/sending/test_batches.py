"""What the deliveries of one batch share: a connection, and for welcomes the screening."""

from datetime import timedelta
from unittest.mock import Mock
from uuid import uuid4

import pytest
from structlog.testing import capture_logs

from infra.contracts.recipients import Recipient, RecipientsRequest, RecipientsResponse
from infra.localisation import clock
from services.mail.messages.models import new_message
from services.mail.sending import claiming, composing, sender
from services.mail.sending.queueing import add_deliveries
from services.mail.sending.transports import Outcome, open_transport
from tests.mail.harness import PRIORITIES, MailHarness
from tests.support.job_runs import run_job

pytestmark = pytest.mark.slow

SENT = ("sent", None)


def queue(harness: MailHarness, person: Recipient, kind: str = "welcome", **columns) -> None:
    with harness.database.transaction() as session:
        session.add(message := new_message(id=uuid4(), kind=kind, is_prepared=True, **columns))
        session.flush()
        add_deliveries(session, message, [person.person_id])


def test_welcomes_are_screened_together_but_written_and_traced_apart(
    mail_harness: MailHarness, smtp, monkeypatch: pytest.MonkeyPatch
) -> None:
    people = {
        "Åsa": mail_harness.person(first_name="Åsa"),
        "Bo": mail_harness.person(first_name="Bo", unit="1281"),
        "Cia": mail_harness.person(first_name="Cia"),
        "deferred": mail_harness.person("later"),
        "gone": mail_harness.person(),
    }
    for name, person in people.items():
        queue(mail_harness, person, correlation_id=name)
    lookups = mail_harness.lookups
    lookups.gone.add(people["gone"].person_id)
    for name in ("recipients", "welcome_occasion"):
        monkeypatch.setattr(lookups, name, Mock(wraps=getattr(lookups, name)))
    with capture_logs() as lines:
        mail_harness.send()
    # Two services are asked about each of the two branches.
    assert lookups.recipients.call_count == 1
    assert lookups.welcome_occasion.call_count == 4
    for name, branch in (("Åsa", "Malmö"), ("Bo", "Lund"), ("Cia", "Malmö")):
        (mail,) = smtp.received(people[name].email)
        assert name in mail.text.splitlines()[0]
        assert branch in mail.subject
    assert sorted((line["correlation_id"], line["event"], line["count"]) for line in lines) == [
        ("Bo", "mail_sent", 1),
        ("Cia", "mail_sent", 1),
        ("deferred", "mail_deferred", 1),
        ("gone", "mail_not_sent", 1),
        ("Åsa", "mail_sent", 1),
    ]


def test_only_current_welcomes_to_different_people_are_combined(
    mail_harness: MailHarness, smtp
) -> None:
    late, new, rejoined, mentor = (mail_harness.person() for _ in range(4))
    queue(mail_harness, late, due_at=clock.now() - timedelta(days=8))
    for person in (new, rejoined, rejoined):
        queue(mail_harness, person)
    queue(mail_harness, mentor, "new_mentee")
    mail_harness.send()
    assert mail_harness.state_of(late) == Outcome("failed", "expired")
    (welcome,) = smtp.received(new.email)
    (notice,) = smtp.received(mentor.email)
    assert notice.subject != welcome.subject
    assert [mail.subject for mail in smtp.received(rejoined.email)] == [welcome.subject] * 2


def test_failing_welcomes_do_not_block_the_others(
    mail_harness: MailHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    people = [mail_harness.person() for _ in range(4)]
    broken = {person.person_id for person in people[::2]}
    read = mail_harness.lookups.recipients

    def read_or_fail(request: RecipientsRequest) -> RecipientsResponse:
        if broken.intersection(request.person_ids):
            raise ValueError
        return read(request)

    monkeypatch.setattr(mail_harness.lookups, "recipients", read_or_fail)
    for person in people:
        queue(mail_harness, person)
    assert run_job(lambda: not mail_harness.send()) == [ValueError, ValueError]
    assert [mail_harness.state_of(person) for person in people] == [("waiting", None), SENT] * 2


def test_message_whose_template_fails_does_not_block_later_mail(
    mail_harness: MailHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    mentor = mail_harness.person()
    new_member = mail_harness.person()
    queue(mail_harness, mentor, "new_mentee", due_at=clock.now() - timedelta(minutes=1))
    queue(mail_harness, new_member)
    load = composing.template_for

    def load_or_fail(session, kind: str, language):
        if kind == "new_mentee":
            raise ValueError("broken template")
        return load(session, kind, language)

    monkeypatch.setattr(composing, "template_for", load_or_fail)
    with pytest.raises(ValueError, match="broken template"):
        mail_harness.send()
    mail_harness.send()
    assert mail_harness.state_of(new_member) == SENT
    assert mail_harness.state_of(mentor) == ("waiting", None)


@pytest.mark.parametrize(("waiting", "connections"), [(1, 1), (9, 4)])
def test_simultaneous_senders_connect_only_for_mail_of_their_own(
    mail_harness: MailHarness, smtp, monkeypatch: pytest.MonkeyPatch, waiting: int, connections: int
) -> None:
    people = [mail_harness.person() for _ in range(waiting)]
    mail_harness.write()
    senders = [mail_harness.sender() for _ in range(4)]
    opened = []

    def start_next_sender() -> None:
        if senders:
            senders.pop().send_batch(PRIORITIES)

    def connect_slowly(settings):
        opened.append(settings)
        start_next_sender()
        return open_transport(settings)

    monkeypatch.setattr(claiming, "BATCH_SIZE", 2)
    monkeypatch.setattr(sender, "open_transport", connect_slowly)
    while senders:
        start_next_sender()
    assert len(opened) == connections
    assert sum(len(smtp.received(person.email)) for person in people) == min(waiting, 4 * 2)
