"""Reads bounces from a real IMAP server."""

import imaplib
import socket
import ssl
import sys
from collections.abc import Iterator, Mapping
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from urllib.parse import quote
from uuid import uuid4

import pytest
from structlog.testing import capture_logs

from infra.config.mail_settings import MailServer
from infra.database import Database
from services.mail.messages.deliveries import Delivery
from services.mail.sending.entrypoints import SendingEntrypoints
from services.mail.sending.reading_bounces import imap
from services.mail.sending.reading_bounces.imap import BATCH_SIZE, MAX_MESSAGE_BYTES, Mailbox
from services.mail.sending.reading_bounces.use_cases import record_notifications
from services.mail.sending.transports import Outcome
from tests.mail.factories import published_data, stored_delivery, stored_message
from tests.mail.sending.reading_bounces.samples import BOUNCE_ADDRESS, notification
from tests.servers import Process, free_ports
from tests.servers.imap import PASSWORD, USER
from tests.servers.process import clean_env
from tests.servers.smtp import create_certificate
from tests.support import fork_server
from tests.support.process import PROJECT, eventually

pytestmark = pytest.mark.slow

FOREIGN = b"From: bo@post.example\r\nTo: studs@parti.example\r\n\r\nHej!\r\n"


class Folder:
    """A new folder on the server, as a mail program sees it."""

    def __init__(self, port: int) -> None:
        self.server = MailServer("imaps", "127.0.0.1", port, USER, PASSWORD, f"Studs {uuid4()}")
        self.name = f'"{self.server.folder}"'
        self.imap = imaplib.IMAP4_SSL("127.0.0.1", port, ssl_context=ssl.create_default_context())
        self.imap.login(USER, PASSWORD)
        self.imap.create(self.name)

    def add(self, *messages: bytes, flags: str = "") -> None:
        for message in messages:
            assert self.imap.append(self.name, flags, "", message)[0] == "OK"

    def count(self, criterion: str = "ALL") -> int:
        self.imap.select(self.name, readonly=True)
        return len((self.imap.search(None, criterion)[1][0] or b"").split())


@pytest.fixture(scope="module")
def imap_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[int, Path]]:
    home = tmp_path_factory.mktemp("imap")
    [port] = free_ports(1)
    create_certificate(home)

    def listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    command = [sys.executable, "-P", str(PROJECT / "tests/servers/imap.py"), str(port)]
    process = Process("imap", command, home, listens, env=clean_env())
    process.start()
    yield port, home / "certificate.pem"
    process.discard()


@pytest.fixture
def folder(imap_server: tuple[int, Path], monkeypatch: pytest.MonkeyPatch) -> Iterator[Folder]:
    monkeypatch.setenv("SSL_CERT_FILE", str(imap_server[1]))
    folder = Folder(imap_server[0])
    yield folder
    folder.imap.logout()


def run_job(database: Database, server: MailServer) -> bool:
    mail = SimpleNamespace(bounce_mailbox=server, bounce_address=BOUNCE_ADDRESS)
    service: Any = SimpleNamespace(database=database, settings=SimpleNamespace(mail=mail))
    return SendingEntrypoints.read_bounces(service)


def sent(database: Database, count: int) -> list[Delivery]:
    with database.transaction() as session:
        message = stored_message(session)
        return [stored_delivery(session, message, uuid4()) for _ in range(count)]


def state_of(database: Database, delivery: Delivery) -> Outcome:
    with database.read_only() as session:
        stored = session.get_one(Delivery, delivery.id)
        return Outcome(stored.state, stored.reason)


def test_failures_bounce_and_one_report_flags_nobody(database: Database, folder: Folder) -> None:
    expected = {
        **dict.fromkeys(("postfix", "microsoft"), ("bounced", "no_such_address")),
        "gmail_full": ("bounced", "returned"),
        "exim": ("bounced", "blocked"),
        **dict.fromkeys(("delay", "holiday"), ("sent", None)),
    }
    deliveries = dict(zip(expected, sent(database, len(expected)), strict=True))
    notifications = [notification(name, delivery.id) for name, delivery in deliveries.items()]
    folder.add(*notifications, *notifications, notification("postfix", uuid4()))
    with capture_logs() as lines:
        assert not run_job(database, folder.server)
    assert {name: state_of(database, delivery) for name, delivery in deliveries.items()} == expected
    with database.read_only() as session:
        assert published_data(session, "address_bounced") == []
    assert folder.count() == 0
    assert "@" not in str(lines)


def test_other_mail_is_fetched_once_and_left_alone(database: Database, folder: Folder) -> None:
    fetched: list[int] = []

    def handle(messages: Mapping[int, bytes]) -> list[int]:
        fetched.extend(messages)
        return record_notifications(database, BOUNCE_ADDRESS, messages)

    reader = Mailbox(folder.server)
    folder.add(FOREIGN, flags=r"(\Deleted)")
    folder.add(*[FOREIGN] * BATCH_SIZE, notification("postfix", uuid4()))
    assert [reader.read(handle, batches=1) for _ in range(3)] == [True, True, False]
    folder.add(notification("delay", uuid4()))
    assert not reader.read(handle, batches=5)
    assert len(fetched) == len(set(fetched)) == BATCH_SIZE + 3
    assert folder.count() == folder.count("UNSEEN") == BATCH_SIZE + 1


def test_huge_and_malformed_messages_block_nothing(database: Database, folder: Folder) -> None:
    deliveries = sent(database, 2)
    sizes = list[int]()

    def handle(messages: Mapping[int, bytes]) -> list[int]:
        sizes.extend(map(len, messages.values()))
        return record_notifications(database, BOUNCE_ADDRESS, messages)

    huge, normal = (notification("postfix", delivery.id) for delivery in deliveries)
    huge = huge.replace(b"Hej ", (b"x" * 998 + b"\r\n") * 2000)
    folder.add(huge, b"\xff\xfe) UID 1 {5}\r\n", notification("postfix", uuid4())[:700], normal)
    Mailbox(folder.server).read(handle, batches=1)
    assert max(sizes) == MAX_MESSAGE_BYTES
    assert [state_of(database, delivery).state for delivery in deliveries] == ["bounced"] * 2
    assert folder.count() == 1


def test_notification_survives_a_failed_commit(database: Database, folder: Folder) -> None:
    def fail(_: Mapping[int, bytes]) -> list[int]:
        raise RuntimeError

    [delivery] = sent(database, 1)
    reader = Mailbox(folder.server)
    folder.add(notification("postfix", delivery.id))
    with pytest.raises(RuntimeError):
        reader.read(fail, batches=1)
    reader.read(partial(record_notifications, database, BOUNCE_ADDRESS), batches=1)
    assert state_of(database, delivery).state == "bounced"


@pytest.mark.parametrize(
    ("change", "error"),
    [
        ({"password": "fel"}, "failed at the login"),
        ({"folder": "Ingen"}, "failed at opening the folder"),
        ({"host": "localhost"}, "CERTIFICATE_VERIFY_FAILED"),
    ],
)
def test_outage_is_logged_once_with_its_cause(
    database: Database, folder: Folder, change: dict[str, Any], error: str
) -> None:
    server = replace(folder.server, **change)
    with capture_logs() as lines:
        for tried_server in (server, server, folder.server):
            assert not run_job(database, tried_server)
    assert [line["event"] for line in lines] == ["outage_started", "outage_ended"]
    assert error in lines[0]["error"]


def test_check_finds_a_missing_folder(folder: Folder) -> None:
    assert Mailbox(folder.server).find_problem() is None
    problem = Mailbox(replace(folder.server, folder="gone")).find_problem()
    assert problem == "The IMAP server failed at opening the folder."


def test_silent_server_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(imap, "TIMEOUT_SECONDS", 0.05)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        server = MailServer("imaps", "127.0.0.1", silent.getsockname()[1], USER, PASSWORD, "")
        with pytest.raises(TimeoutError):
            Mailbox(server).read(list, batches=1)


def test_running_service_reads_the_mailbox(folder: Folder, tmp_path: Path) -> None:
    folder.add(notification("postfix", uuid4()))
    server = folder.server
    url = f"imaps://{USER}:{quote(PASSWORD)}@127.0.0.1:{server.port}/{quote(server.folder)}"
    env = {"SAMTAL_BOUNCE_URL": url, "SAMTAL_BOUNCE_ADDRESS": BOUNCE_ADDRESS.addr_spec}
    with closing(fork_server.launch(["mail"], tmp_path / "home", env)):
        eventually(lambda: folder.count() == 0, "the notification is deleted")
