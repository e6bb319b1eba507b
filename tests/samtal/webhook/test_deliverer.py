"""Tests webhook delivery: signing, ordering, retries and blocking of private networks."""

import socket
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from ipaddress import ip_network
from pathlib import Path
from threading import Event, Thread, get_ident
from typing import Any
from unittest.mock import Mock
from urllib.parse import urlsplit

import pytest
import requests
import structlog
from cryptography import x509
from cryptography.fernet import Fernet
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID
from structlog.testing import capture_logs

from infra.database import Database
from infra.observability import outages
from infra.observability.logging import DEDUPLICATOR
from infra.security.encryption import Cipher
from samtal.client import Unreachable
from samtal.webhook import deliverer as module
from samtal.webhook import sender
from samtal.webhook.deliverer import RETRY_DELAYS_SECONDS, Deliverer, Key
from samtal.webhook.sender import SendFailed, send, sign
from samtal.webhook.store import FeedPosition, Webhook
from samtal.webhook.url_policy import UrlRefused, parse, resolve
from tests.fixed_clock.sitecustomize import offset_seconds
from tests.samtal.webhook.sample_site import LOGGED, SECRET, Site, site, with_atlas
from tests.support.process import eventually

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

HOST = "127.0.0.1"
HERE = [ip_network("127.0.0.0/8")]
HOOKS = urlsplit("https://hooks.example/")
FEED = Key("atlas", "campaign")


def event(position: int, kind: str = LOGGED) -> dict[str, Any]:
    return {"id": f"e-{position}", "type": kind, "position": position, "epoch": "one", "data": {}}


class Feed(list[dict[str, Any]]):
    """An in-memory campaign event feed with three events per page."""

    def read(self, source: str, after: int, epoch: str) -> dict[str, Any]:
        assert (source, epoch) == ("campaign", "one")
        return {"items": [each for each in self if each["position"] > after][:3]}


@pytest.fixture
def database(tmp_path: Path, site: Site) -> Iterator[Database]:
    found = with_atlas(f"sqlite:///{tmp_path}/webhooks.db", CIPHER, site.url)
    yield found
    found.close()


CIPHER = Cipher([Fernet.generate_key().decode()])


def test_signature_matches_standard_webhooks_example() -> None:
    body = b'{"event_type":"ping","data":{"success":true}}'
    instant = datetime.fromtimestamp(1731705121, UTC)
    headers = sign(["whsec_plJ3nmyCDGBKInavdOK15jsl"], "msg_loFOjxBNrRLzqYUf", instant, body)
    assert headers["webhook-signature"] == "v1,rAvfW3dJ/X/qxhsaXPOyyCGmRKsaKWcsNccKXlIktD0="


def place(database: Database) -> FeedPosition:
    with database.read_only() as session:
        return session.get_one(FeedPosition, FEED)


def test_subscribed_events_are_delivered_once_in_order(site: Site, database: Database) -> None:
    feed = Feed([event(1), event(2, "campaign.area_assigned.v1"), event(3), event(4), event(5)])
    deliverer = Deliverer(database, CIPHER, feed.read, HERE)
    while deliverer.deliver(FEED):
        pass
    assert [each["position"] for each in site.events] == [1, 3, 4, 5]
    assert site.events[0] == feed[0]
    assert site.host == f"127.0.0.1:{site.server_port}"
    assert place(database).position == 5


def test_failed_delivery_is_retried_with_backoff_then_stopped(
    site: Site, database: Database
) -> None:
    deliverer, site.status = Deliverer(database, CIPHER, Feed([event(1)]).read, HERE), 500
    times = []
    for _ in RETRY_DELAYS_SECONDS:
        assert not deliverer.deliver(FEED)
        times.append(place(database).retry_at)
    assert None not in times
    assert times == sorted(times, key=str)
    deliverer.deliver(FEED)
    stopped = place(database)
    assert (stopped.position, stopped.retry_at, stopped.error) == (0, None, "answered 500")
    assert stopped.failures == len(RETRY_DELAYS_SECONDS) + 1
    site.status = 200
    assert deliverer.deliver(FEED), "it goes on when somebody says so"
    assert (place(database).failures, len(site.events)) == (0, 1)


def test_response_sent_byte_by_byte_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sender, "RESPONSE_SECONDS", 0.5)
    is_over = Event()

    def drip(listener: socket.socket) -> None:
        connection, _ = listener.accept()
        with connection:
            while not is_over.wait(0.05):
                connection.send(b"H")

    with socket.create_server((HOST, 0)) as listener:
        thread = Thread(target=drip, args=(listener,), daemon=True)
        thread.start()
        with pytest.raises(SendFailed):
            send(f"http://{HOST}:{listener.getsockname()[1]}/", [SECRET], event(1), HERE)
        is_over.set()


def test_410_response_stops_delivery_immediately(site: Site, database: Database) -> None:
    site.status = 410
    Deliverer(database, CIPHER, Feed([event(1)]).read, HERE).deliver(FEED)
    assert (place(database).failures, place(database).retry_at) == (1, None)


def test_undecryptable_secret_counts_as_failure(database: Database) -> None:
    other = Cipher([Fernet.generate_key().decode()])
    assert not Deliverer(database, other, Feed([event(1)]).read, HERE).deliver(FEED)
    assert (place(database).failures, place(database).error) == (
        1,
        "no data key decrypts its secret",
    )
    assert place(database).retry_at is not None


def test_unexpected_send_error_counts_as_failure(database: Database) -> None:
    with database.transaction() as session:
        session.get_one(Webhook, "atlas").secret = CIPHER.encrypt({"secret": "whsec_a"})
    with capture_logs() as lines:
        assert not Deliverer(database, CIPHER, Feed([event(1)]).read, HERE).deliver(FEED)
    assert (place(database).failures, place(database).error) == (1, "Error")
    assert [line["event"] for line in lines] == ["webhook_failed"]


@contextmanager
def run(deliverer: Deliverer) -> Iterator[None]:
    """Run the deliverer in a background thread for the duration of the block."""
    stop = Event()
    thread = Thread(target=deliverer.run, args=[stop])
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


class Watched(Deliverer):
    """A Deliverer that counts its polling rounds."""

    rounds = 0

    def _due(self) -> list[Key]:
        self.rounds += 1
        return super()._due()


def test_delivery_is_paused_when_feed_cannot_be_read(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "POLL_SECONDS", 0.01)
    tried = []

    def read(*_: object) -> dict[str, Any]:
        tried.append(1)
        raise ZeroDivisionError("hidden")

    deliverer = Watched(database, CIPHER, read, HERE)
    with capture_logs() as lines, run(deliverer):
        eventually(lambda: lines, "it is said")
        before = deliverer.rounds
        eventually(lambda: deliverer.rounds > before + 20, "it looks again")
        assert len(tried) == 1
    about = {"webhook": "atlas", "source": "campaign", "error": "ZeroDivisionError"}
    assert lines == [{"event": "webhook_paused", "log_level": "warning", **about}]


def test_feed_outage_is_logged_with_start_and_end(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "POLL_SECONDS", 0.01)
    monkeypatch.setattr(module, "ERROR_PAUSE_SECONDS", 0)
    monkeypatch.setattr(outages, "SETTLE_SECONDS", 0)
    errors = [Unreachable("campaign", HOST, requests.ConnectionError())] * 3

    def read(*_: object) -> dict[str, Any]:
        if errors:
            raise errors.pop()
        return {"items": []}

    with capture_logs() as lines, run(Deliverer(database, CIPHER, read, HERE)):
        eventually(lambda: len(lines) >= 2, "the outage ends")
    assert [line["event"] for line in lines] == ["outage_started", "outage_ended"]
    assert {(line["service"], line["down"]) for line in lines} == {("webhooks", "campaign feed")}


def test_feed_outage_ends_when_its_last_webhook_is_removed(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "POLL_SECONDS", 0.01)
    monkeypatch.setattr(outages, "SETTLE_SECONDS", 0)

    def read(*_: object) -> dict[str, Any]:
        raise Unreachable("campaign", HOST, requests.ConnectionError())

    with capture_logs() as lines, run(Deliverer(database, CIPHER, read, HERE)):
        eventually(lambda: lines, "the outage starts")
        with database.transaction() as session:
            session.delete(session.get(FeedPosition, FEED))
        eventually(lambda: len(lines) >= 2, "the outage ends")
    assert [line["event"] for line in lines] == ["outage_started", "outage_ended"]


def test_repeated_failures_are_summarised_in_log(
    site: Site, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in {
        "POLL_SECONDS": 0.01,
        "LOG_SUMMARY_SECONDS": 0.1,
        "RETRY_DELAYS_SECONDS": (0,) * 10_000,
    }.items():
        monkeypatch.setattr(module, name, value)
    site.status, lines = 500, []

    def write(_logger: Any, _method: str, line: Any) -> Any:
        lines.append(line)
        raise structlog.DropEvent

    previous = structlog.get_config()
    structlog.configure([DEDUPLICATOR, write], cache_logger_on_first_use=False)
    try:
        with run(Deliverer(database, CIPHER, Feed([event(1)]).read, HERE)):
            eventually(lambda: any("times" in line for line in lines), "it is counted")
    finally:
        structlog.configure(**previous)
    assert {line["event"] for line in lines} == {"webhook_failed"}


def test_log_is_summarised_every_minute_and_at_stop(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    now, summaries = 1000, []

    def wait(_seconds: float) -> bool:
        nonlocal now
        now += 10
        return now == 1150

    monkeypatch.setattr(module, "time", Mock(monotonic=lambda: now))
    monkeypatch.setattr(DEDUPLICATOR, "log_repeats", lambda: summaries.append(now))
    with database.transaction() as session:
        session.delete(session.get(FeedPosition, FEED))

    Deliverer(database, CIPHER, Feed().read, HERE).run(Mock(wait=wait))

    assert summaries == [1060, 1120, 1150]


def test_delivering_to_removed_webhook_returns_false(database: Database) -> None:
    assert not Deliverer(database, CIPHER, Feed([event(1)]).read, HERE).deliver(Key("gone", "x"))


def test_redirect_is_not_followed(site: Site) -> None:
    site.status = 307
    with pytest.raises(SendFailed, match="answered 307"):
        send(site.url, [SECRET], event(1), HERE)


@pytest.mark.parametrize(
    "address",
    [
        "127.0.0.1",
        "10.1.2.3",
        "172.16.0.1",
        "192.168.1.1",
        "169.254.169.254",
        "100.64.0.1",
        "0.0.0.0",
        "224.0.0.1",
        "255.255.255.255",
        "::1",
        "::",
        "fe80::1",
        "fc00::1",
        "::ffff:127.0.0.1",
        "::ffff:8.8.8.8",
        "64:ff9b::7f00:1",
        "2002:7f00:1::1",
        "2001:0:7f00:1::1",
        "ff02::1",
    ],
)
def test_host_resolving_to_private_address_is_refused(
    address: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The host is refused even though it also resolves to a public address."""
    answers = [(2, 1, 6, "", ("93.184.215.14", 443)), (2, 1, 6, "", (address, 443))]
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: answers)
    with pytest.raises(UrlRefused, match=r"private network.*SAMTAL_WEBHOOK_NETWORKS"):
        resolve(HOOKS, [])


def test_plain_http_is_refused_outside_allowed_networks(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    answers = [(2, 1, 6, "", ("93.184.215.14", 80))]
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: answers)
    with pytest.raises(
        SendFailed, match="must begin with https://, unless SAMTAL_WEBHOOK_NETWORKS"
    ):
        send("http://hooks.example/", [SECRET], event(1), HERE)
    assert resolve(HOOKS, HERE) == "93.184.215.14"


@pytest.mark.parametrize("host", ["2130706433", "0x7f000001", "127.1", "localhost"])
def test_alternative_spellings_of_localhost_are_refused(host: str) -> None:
    with pytest.raises(UrlRefused):
        resolve(urlsplit(f"https://{host}/"), [])


def test_dns_rebinding_cannot_redirect_delivery(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    lookups, find, here = [], socket.getaddrinfo, get_ident()

    def rebinding(host: str, port: int, *more: Any, **named: Any) -> Any:
        if get_ident() != here:
            # Let DNS lookups from other threads through unchanged.
            return find(host, port, *more, **named)
        lookups.append(host)
        if host == "hooks.example":
            host = "127.0.0.1" if lookups.count(host) == 1 else "127.0.0.2"
        return find(host, port, *more, **named)

    monkeypatch.setattr(socket, "getaddrinfo", rebinding)
    url = site.url.replace("127.0.0.1", "hooks.example")
    send(url, [SECRET], event(1), [ip_network("127.0.0.1/32")])
    assert lookups == ["hooks.example", "127.0.0.1"]
    assert site.host == f"hooks.example:{site.server_port}"


def certificate(folder: Path, name: str) -> Path:
    """Write a self-signed certificate and its key for `name`, and return the file's path."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
    # Undo the test clock's offset, because OpenSSL checks validity against the real time.
    now = datetime.now(UTC) - timedelta(seconds=offset_seconds())
    signed = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(subject)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=1))
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
        .sign(key, hashes.SHA256())
    )
    path = folder / f"{name}.pem"
    pem = serialization.Encoding.PEM
    plain = serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    path.write_bytes(key.private_bytes(pem, *plain) + signed.public_bytes(pem))
    return path


@pytest.mark.parametrize(("name", "taken"), [("hooks.example", 1), ("other.example", 0)])
def test_certificate_is_verified_against_host_name(
    site: Site, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, name: str, taken: int
) -> None:
    path, find = certificate(tmp_path, name), socket.getaddrinfo
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(path)
    site.socket = context.wrap_socket(site.socket, server_side=True)
    monkeypatch.setenv("SSL_CERT_FILE", str(path))
    monkeypatch.setattr(socket, "getaddrinfo", lambda _, *more, **named: find(HOST, *more, **named))
    url = f"https://hooks.example:{site.server_port}/"
    if taken:
        send(url, [SECRET], event(1), HERE)
    else:
        with pytest.raises(SendFailed, match="SSLError"):
            send(url, [SECRET], event(1), HERE)
    assert len(site.events) == taken


@pytest.mark.parametrize(
    "url",
    [
        "http://hooks.example/",
        "ftp://hooks.example/",
        "file:///etc/passwd",
        "https://user:word@hooks.example/",
        "https:///nowhere",
        "https://hooks.example:99999/",
        "hooks.example",
    ],
)
def test_unsafe_or_malformed_url_is_refused(url: str) -> None:
    with pytest.raises(UrlRefused):
        parse(url, [])


def test_nothing_is_sent_while_webhook_is_being_removed(site: Site, database: Database) -> None:
    with database.transaction() as session:
        session.delete(session.get_one(FeedPosition, FEED))
    assert not Deliverer(database, CIPHER, Feed([event(1)]).read, HERE).deliver(FEED)
    assert site.events == []
