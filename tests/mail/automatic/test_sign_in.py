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
from services.mail.members.changes import erase_people
from services.mail.messages.deliveries import SETTLED, Delivery, claim, measure_queue
from services.mail.messages.models import Message
from services.mail.messages.retention import delete_old_messages
from services.mail.sending.entrypoints import SendingEntrypoints
from services.mail.texts.phrases import PHRASES
from tests.access.client import Member, ok
from tests.conftest import System
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.office import PRIORITIES, Office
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


def secrets(office: Office) -> list[bytes]:
    with office.database.read_only() as session:
        return [each for each in session.scalars(select(Delivery.secret)) if each]


def test_code_is_sent_once_and_then_deleted(office: Office, smtp: SmtpServer) -> None:
    person, message_id = office.person(), uuid4()
    office.others.bounced.add(person.person_id)
    for _ in range(2):
        queue_sign_in_mail(office, person, id=message_id)
    [stored] = secrets(office)
    assert b"48151623" not in stored
    with capture_logs() as lines:
        office.send()
    assert lines == []
    [mail] = smtp.received(person.email)
    assert CODE.findall(mail.text) == ["48151623"]
    assert "/start#code=48151623\n" in mail.text
    assert "48151623" not in mail.subject
    for unwanted in ("Åsa", "Malmö", "avregistrera"):
        assert unwanted not in mail.text
    assert mail.email["List-Unsubscribe"] is None
    assert secrets(office) == []


def test_invitation_names_role_unit_and_link(office: Office, smtp: SmtpServer) -> None:
    person = office.person()
    queue_sign_in_mail(office, person, **INVITATION)
    office.send()
    [mail] = smtp.received(person.email)
    assert "som ordförande i Partiet i Lund" in mail.text
    assert "https://samtal.party.example/start#i=TOKEN" in mail.text
    assert all(each.roles.keys() >= {*OFFICER_ROLES} for each in PHRASES.values())


def test_secret_is_suppressed_after_address_change(office: Office, smtp: SmtpServer) -> None:
    person = office.person()
    queue_sign_in_mail(office, replace(person, address_id=uuid4()), **INVITATION)
    office.send()
    assert office.state_of(person) == ("suppressed", "outdated")
    assert (smtp.received(person.email), secrets(office)) == ([], [])


def test_expired_secret_is_deleted_and_never_sent(
    office: Office, smtp: SmtpServer, travel: Callable[..., None]
) -> None:
    person = office.person()
    queue_sign_in_mail(office, person, **INVITATION)
    assert not SendingEntrypoints.delete_expired_secrets(office)
    travel(minutes=10)
    office.send()
    assert SendingEntrypoints.delete_expired_secrets(office)
    assert office.state_of(person) == ("failed", "expired")
    assert (smtp.received(person.email), secrets(office)) == ([], [])


def test_secret_under_lost_key_fails_its_delivery(office: Office) -> None:
    person = office.person()
    queue_sign_in_mail(office, person, Fernet.generate_key(), **INVITATION)
    office.send()
    assert (office.state_of(person), secrets(office)) == (("failed", "error"), [])


def test_erasure_deletes_waiting_secret(office: Office) -> None:
    person = office.person()
    queue_sign_in_mail(office, person, **INVITATION)
    with office.database.transaction() as session:
        erase_people(session, [person.person_id])
    assert secrets(office) == []


def test_code_goes_before_older_urgent_mail(office: Office) -> None:
    person, code_id = office.person(), uuid4()
    office.write("moved")
    queue_sign_in_mail(office, person, **INVITATION)
    queue_sign_in_mail(office, person, id=code_id)
    with office.database.transaction() as session:
        assert [*claim(session, PRIORITIES, 1)] == [code_id]


@pytest.mark.parametrize("prefix", ["", "nobody", None])
def test_code_shows_in_no_count_or_event(office: Office, prefix: str | None) -> None:
    before = generate_latest(SETTLED)
    queue_sign_in_mail(office, None if prefix is None else office.person(prefix))
    with office.database.read_only() as session:
        assert measure_queue(session) == (0, 0)
    office.send()
    with office.database.read_only() as session:
        state = session.scalars(select(Delivery.state)).one()
    assert state == {"": "sent", "nobody": "waiting", None: "suppressed"}[prefix]
    assert (generate_latest(SETTLED), office.published()) == (before, [])
    assert office.others.read_ids == []


def test_code_messages_are_deleted_after_one_day(
    office: Office, travel: Callable[..., None]
) -> None:
    queue_sign_in_mail(office, office.person())
    queue_sign_in_mail(office, office.person(), **INVITATION)
    travel(days=1)
    with office.database.transaction() as session:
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
