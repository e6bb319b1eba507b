from collections.abc import Callable
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet
from prometheus_client import generate_latest
from sqlalchemy import select
from structlog.testing import capture_logs

from infra.config import SERVICES
from infra.domain.organisation.roles import OFFICER_ROLES
from services.mail.members.erasure import erase_people
from services.mail.messages.deliveries import SETTLED, Delivery, claim
from services.mail.messages.delivery_counts import measure_queue
from services.mail.messages.models import Message
from services.mail.sending.entrypoints import SendingEntrypoints
from services.mail.sending.retention import delete_old_messages
from services.mail.sending.transports import Outcome
from services.mail.texts.phrases import PHRASES
from tests.access.client import Member, ok
from tests.conftest import System
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.harness import PRIORITIES, MailHarness
from tests.servers.smtp import SmtpServer
from tests.support import fork_server
from tests.support.secret_mail import CODE

pytestmark = pytest.mark.slow

INVITATION = {
    "kind": "role_invitation",
    "secret": "/start#i=TOKEN",
    "role": "chair",
    "unit": "1281",
}


def secrets(mail_harness: MailHarness) -> list[bytes]:
    with mail_harness.database.read_only() as session:
        return [secret for secret in session.scalars(select(Delivery.secret)) if secret]


def test_code_is_sent_once_and_then_deleted(mail_harness: MailHarness, smtp: SmtpServer) -> None:
    person = mail_harness.person()
    message_id = uuid4()
    mail_harness.lookups.bounced.add(person.person_id)
    for _ in range(2):
        queue_sign_in_mail(mail_harness, person, id=message_id)
    [stored] = secrets(mail_harness)
    assert b"48151623" not in stored
    with capture_logs() as lines:
        mail_harness.send()
    assert lines == []
    [mail] = smtp.received(person.email)
    assert CODE.findall(mail.text) == ["48151623"]
    assert "/start#code=48151623\n" in mail.text
    assert "48151623" not in mail.subject
    for unwanted in ("Åsa", "Malmö", "avregistrera"):
        assert unwanted not in mail.text
    assert mail.email["List-Unsubscribe"] is None
    assert secrets(mail_harness) == []


def test_invitation_names_role_unit_and_link(mail_harness: MailHarness, smtp: SmtpServer) -> None:
    person = mail_harness.person()
    queue_sign_in_mail(mail_harness, person, **INVITATION)
    mail_harness.send()
    [mail] = smtp.received(person.email)
    assert "som ordförande i Partiet i Lund" in mail.text
    assert "https://samtal.party.example/start#i=TOKEN" in mail.text
    assert all(phrases.roles.keys() >= {*OFFICER_ROLES} for phrases in PHRASES.values())


def test_secret_is_suppressed_after_address_change(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    person = mail_harness.person()
    queue_sign_in_mail(mail_harness, replace(person, address_id=uuid4()), **INVITATION)
    mail_harness.send()
    assert mail_harness.state_of(person) == Outcome("suppressed", "outdated")
    assert smtp.received(person.email) == []
    assert secrets(mail_harness) == []


def test_expired_secret_is_deleted_and_never_sent(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Callable[..., None]
) -> None:
    person = mail_harness.person()
    queue_sign_in_mail(mail_harness, person, **INVITATION)
    assert not SendingEntrypoints.delete_expired_secrets(mail_harness)
    travel(minutes=10)
    mail_harness.send()
    assert SendingEntrypoints.delete_expired_secrets(mail_harness)
    assert mail_harness.state_of(person) == Outcome("failed", "expired")
    assert smtp.received(person.email) == []
    assert secrets(mail_harness) == []


def test_secret_under_lost_key_fails_its_delivery(mail_harness: MailHarness) -> None:
    person = mail_harness.person()
    queue_sign_in_mail(mail_harness, person, Fernet.generate_key(), **INVITATION)
    mail_harness.send()
    assert mail_harness.state_of(person) == Outcome("failed", "error")
    assert secrets(mail_harness) == []


def test_erasure_deletes_waiting_secret(mail_harness: MailHarness) -> None:
    person = mail_harness.person()
    queue_sign_in_mail(mail_harness, person, **INVITATION)
    with mail_harness.database.transaction() as session:
        erase_people(session, [person.person_id])
    assert secrets(mail_harness) == []


def test_code_goes_before_older_urgent_mail(mail_harness: MailHarness) -> None:
    person = mail_harness.person()
    code_id = uuid4()
    mail_harness.write("moved")
    queue_sign_in_mail(mail_harness, person, **INVITATION)
    queue_sign_in_mail(mail_harness, person, id=code_id)
    with mail_harness.database.transaction() as session:
        [claimed] = claim(session, PRIORITIES, 1)
    assert claimed.message_id == code_id


@pytest.mark.parametrize("prefix", ["", "nobody", None])
def test_code_shows_in_no_count_or_event(mail_harness: MailHarness, prefix: str | None) -> None:
    before = generate_latest(SETTLED)
    queue_sign_in_mail(mail_harness, None if prefix is None else mail_harness.person(prefix))
    with mail_harness.database.read_only() as session:
        assert measure_queue(session) == (0, 0)
    mail_harness.send()
    with mail_harness.database.read_only() as session:
        state = session.scalars(select(Delivery.state)).one()
    assert state == {"": "sent", "nobody": "waiting", None: "suppressed"}[prefix]
    assert generate_latest(SETTLED) == before
    assert mail_harness.published() == []
    assert mail_harness.lookups.read_ids == []


def test_code_messages_are_deleted_after_one_day(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    queue_sign_in_mail(mail_harness, mail_harness.person())
    queue_sign_in_mail(mail_harness, mail_harness.person(), **INVITATION)
    travel(days=1)
    with mail_harness.database.transaction() as session:
        while delete_old_messages(session):
            pass
        assert session.scalars(select(Message.kind)).all() == ["role_invitation"]


def test_refusing_relay_shows_for_member_and_stranger(tmp_path: Path, smtp: SmtpServer) -> None:
    env = smtp.env | {"SAMTAL_PUBLIC_URL": "http://localhost:8000"}
    env |= {"SAMTAL_MAIL_FROM": "blocked@party.example"}
    with closing(fork_server.start(SERVICES, tmp_path, env)) as running:
        system = System(dict.fromkeys(SERVICES, running), "embedded")
        member = Member(system, email="blocked@example.se")
        for email in (member.email, "stranger@example.se"):
            assert ok(member.request_code(email)) == {"is_stopped": True}
        assert ok(system.call("GET", "access", "/mail-status")) == {"is_stopped": True}
