"""Tests webhook delivery: signing, ordering, retries and blocking of private networks."""

import json
import socket
import ssl
from collections.abc import Collection, Iterator
from contextlib import closing, contextmanager, suppress
from datetime import UTC, datetime, timedelta
from ipaddress import ip_network
from pathlib import Path
from threading import Barrier, Event, Thread, get_ident
from typing import Any
from unittest.mock import Mock, patch
from urllib.parse import urlsplit

import eventlet
import pytest
import time_machine
import urllib3
from cryptography.fernet import Fernet
from eventlet.green import socket as green_socket
from structlog.testing import capture_logs

from infra.database import Database
from infra.events.feed_table import Entry, Page
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.access.connections.models import Connection
from services.access.webhooks import deliverer as module
from services.access.webhooks import sender, url_policy, use_cases
from services.access.webhooks.deliverer import RETRY_DELAYS_SECONDS, Deliverer
from services.access.webhooks.leases import LEASE, Key
from services.access.webhooks.models import KEPT_ATTEMPTS, PLAIN_JSON, FeedPosition, Webhook
from services.access.webhooks.sender import Sender, SendFailed, sign
from services.access.webhooks.url_policy import Network, UrlRefused, parse, resolve
from tests.access.webhooks.deliverers import CIPHER, FEED, HERE, Feed, deliverer_of, event, replay
from tests.access.webhooks.sample_site import SECRET, Site, site, with_atlas
from tests.support.certificates import certificate
from tests.support.process import eventually

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

REQUEST_ID = "0af7651916cd4711"
HOST = "127.0.0.1"
HOOKS = urlsplit("https://hooks.example/")


@pytest.fixture
def database(tmp_path: Path, site: Site) -> Iterator[Database]:
    opened = with_atlas(f"sqlite:///{tmp_path}/access.db", CIPHER, site.url)
    yield opened
    opened.close()


def traced_event(position: int) -> Entry:
    body = json.loads(event(position).body) | {"correlationid": REQUEST_ID}
    return event(position)._replace(body=json.dumps(body).encode())


def test_signature_matches_standard_webhooks_example() -> None:
    body = b'{"event_type":"ping","data":{"success":true}}'
    instant = datetime.fromtimestamp(1731705121, UTC)
    headers = sign(["whsec_plJ3nmyCDGBKInavdOK15jsl"], "msg_loFOjxBNrRLzqYUf", instant, body)
    assert headers["webhook-signature"] == "v1,rAvfW3dJ/X/qxhsaXPOyyCGmRKsaKWcsNccKXlIktD0="


def send(url: str, allowed: Collection[Network] = HERE) -> None:
    with closing(Sender(allowed)) as new_sender:
        new_sender.send(url, PLAIN_JSON, {"secret": SECRET}, event(1))


def place(database: Database) -> FeedPosition:
    with database.read_only() as session:
        return session.get_one(FeedPosition, FEED)


def test_restored_feed_sends_nothing_from_before_the_webhook_unless_replayed(
    site: Site, database: Database
) -> None:
    with database.transaction() as session:
        stored = session.get_one(FeedPosition, FEED)
        stored.start_position = 9
        stored.started_at = datetime(2026, 3, 3, 12, tzinfo=UTC)
    entries = []
    for position, time in enumerate(["02T00", "03T00", "03T13", "03T11"], 1):
        entry = event(position)
        body = json.loads(entry.body) | {"time": f"2026-03-{time}:00:00Z"}
        entries.append(entry._replace(body=json.dumps(body).encode()))
    deliverer = deliverer_of(database, *entries)
    while deliverer.deliver(FEED):
        pass
    assert [delivery["position"] for delivery in site.events] == [2, 3]
    replay(database, after=0)
    assert deliverer.deliver(FEED)
    assert site.events[2]["position"] == 1


def test_subscribed_events_are_delivered_once_in_order(site: Site, database: Database) -> None:
    feed = Feed([event(1), event(2, "campaign.area_assigned.v1"), event(3), event(4), event(5)])
    deliverer = deliverer_of(database, *feed)
    while deliverer.deliver(FEED):
        pass
    assert [delivery["position"] for delivery in site.events] == [1, 3, 4, 5]
    assert site.events[0] == json.loads(feed[0].body)
    assert site.host == f"127.0.0.1:{site.server_port}"
    assert place(database).position == 5


def test_page_of_events_shares_a_connection(site: Site, database: Database) -> None:
    assert deliverer_of(database, event(1), event(2), event(3)).deliver(FEED)
    assert site.connections == 1


def test_content_type_is_plain_json_unless_another_is_chosen(
    site: Site, database: Database
) -> None:
    deliverer_of(database, event(1)).deliver(FEED)
    assert site.content_type == "application/json"
    with database.transaction() as session:
        session.get_one(Webhook, "atlas").content_type = "application/cloudevents+json"
    deliverer_of(database, event(1), event(2)).deliver(FEED)
    assert site.content_type == "application/cloudevents+json"


def test_failing_is_counted_from_the_first_failure_until_a_success(
    site: Site, database: Database
) -> None:
    deliverer = deliverer_of(database, event(1))
    site.status = 500
    start = clock.now()
    with time_machine.travel(start, tick=False) as traveller:
        deliverer.deliver(FEED)
        traveller.shift(RETRY_DELAYS_SECONDS[0])
        # A chair who presses "Retry" during an attempt must not make the failures go unnoticed.
        site.on_request = lambda: replay(database)
        deliverer.deliver(FEED)
        assert place(database).failing_since == start
        site.status = 204
        traveller.shift(RETRY_DELAYS_SECONDS[1])
        deliverer.deliver(FEED)
    assert place(database).failing_since is None


def test_only_the_latest_attempts_are_kept(site: Site, database: Database) -> None:
    entries = [traced_event(position) for position in range(1, KEPT_ATTEMPTS + 3)]
    deliverer = deliverer_of(database, *entries[:-1])
    while deliverer.deliver(FEED):
        pass
    site.status = 500
    site.body = b"Anna Andersson is unknown"
    deliverer_of(database, *entries).deliver(FEED)
    with database.read_only() as session:
        state = use_cases.describe_state(session, session.get_one(Webhook, "atlas"))
    attempts = state.feeds[0].attempts
    assert [attempt.position for attempt in attempts] == [*range(KEPT_ATTEMPTS + 2, 2, -1)]
    assert attempts[0].error == "answered 500"
    assert attempts[0].request_id == REQUEST_ID
    assert attempts[1].http_status == 204
    assert "Anna" not in str(place(database).attempts)


def test_suspended_webhook_gets_nothing_and_loses_nothing(site: Site, database: Database) -> None:
    def set_suspension(at: datetime | None) -> None:
        with database.transaction() as session:
            session.get_one(Webhook, "atlas").suspended_at = at

    deliverer = deliverer_of(database, event(1), event(2), event(3))
    site.on_request = lambda: set_suspension(clock.now())
    assert not deliverer.deliver(FEED)
    assert not deliverer.deliver(FEED)
    assert [delivery["position"] for delivery in site.events] == [1]

    site.on_request = lambda: None
    set_suspension(None)
    assert deliverer.deliver(FEED)
    assert [delivery["position"] for delivery in site.events] == [1, 2, 3]


def test_failed_delivery_is_retried_with_backoff_then_stopped(
    site: Site, database: Database
) -> None:
    deliverer = deliverer_of(database, event(1))
    site.status = 500
    with time_machine.travel(clock.now(), tick=False) as traveller:
        for attempt, seconds in enumerate(RETRY_DELAYS_SECONDS, 1):
            assert not deliverer.deliver(FEED)
            traveller.shift(seconds - 1)
            assert not deliverer.deliver(FEED)
            assert place(database).failures == attempt
            traveller.shift(1)
        deliverer.deliver(FEED)
    stopped = place(database)
    assert stopped.position == 0
    assert stopped.retry_at is None
    assert stopped.error == "answered 500"
    assert stopped.failures == len(RETRY_DELAYS_SECONDS) + 1
    site.status = 200
    assert not deliverer.deliver(FEED)
    replay(database)
    assert deliverer.deliver(FEED)
    assert place(database).failures == 0
    assert len(site.events) == 1


@pytest.mark.parametrize(
    ("retry_after", "seconds"),
    [
        ("120", 120),
        ("Tue, 01 Jan 2030 00:10:00 GMT", 600),
        ("0", 5),
        ("soon", 5),
        ("9" * 30, 21600),
    ],
)
def test_retry_after_prolongs_the_delay(
    site: Site, database: Database, retry_after: str, seconds: int
) -> None:
    site.status = 429
    site.retry_after = retry_after
    with time_machine.travel(datetime(2030, 1, 1, tzinfo=UTC), tick=False):
        deliverer_of(database, event(1)).deliver(FEED)
        assert place(database).retry_at == clock.now() + timedelta(seconds=seconds)


def test_retry_planned_under_a_wrong_clock_is_due(site: Site, database: Database) -> None:
    deliverer = deliverer_of(database, event(1))
    site.status = 500
    with time_machine.travel(clock.now() + timedelta(days=1000)):
        assert not deliverer.deliver(FEED)
    site.status = 200
    assert deliverer.deliver(FEED)


def test_test_event_obeys_the_allowed_networks(site: Site, database: Database) -> None:
    webhook = Webhook(name="atlas", url=site.url, secret=CIPHER.encrypt({"secret": SECRET}))
    with pytest.raises(SendFailed, match="private network"):
        Deliverer(database, CIPHER, {}, [ip_network("10.0.0.0/8")]).send_test(webhook)
    assert site.events == []


def test_position_advances_past_unsubscribed_events(site: Site, database: Database) -> None:
    deliverer = deliverer_of(
        database, *(event(n, "campaign.area_assigned.v1") for n in range(1, 7))
    )
    assert [deliverer.deliver(FEED) for _ in range(3)] == [True, True, False]
    assert place(database).position == 6
    assert place(database).delivered_at is None
    assert site.events == []


def test_second_replica_waits_while_first_one_sends(site: Site, database: Database) -> None:
    first, second = (deliverer_of(database, event(1), event(2)) for _ in range(2))
    results = []
    site.on_request = lambda: results.append(second.deliver(FEED))
    assert first.deliver(FEED)
    assert results == [False, False]
    assert [delivery["position"] for delivery in site.events] == [1, 2]


def test_slow_page_keeps_its_lease(site: Site, database: Database) -> None:
    first, second = (deliverer_of(database, event(1), event(2), event(3)) for _ in range(2))
    with time_machine.travel(clock.now(), tick=False) as traveller:

        def answer_slowly() -> None:
            traveller.shift(sender.TOTAL_SECONDS)
            second.deliver(FEED)

        site.on_request = answer_slowly
        assert first.deliver(FEED)
    assert [delivery["position"] for delivery in site.events] == [1, 2, 3]
    assert place(database).leased_until is None


def test_replica_that_has_lost_its_lease_ends_the_page(site: Site, database: Database) -> None:
    other_lease_ends = clock.now() + 2 * LEASE

    def take_over() -> None:
        with database.transaction() as session:
            session.get_one(FeedPosition, FEED).leased_until = other_lease_ends

    site.on_request = take_over
    assert not deliverer_of(database, event(1), event(2)).deliver(FEED)
    assert len(site.events) == 1
    assert place(database).position == 0
    assert place(database).leased_until == other_lease_ends


def test_each_event_is_recorded_before_the_next_in_one_commit(
    site: Site, database: Database
) -> None:
    positions = []
    site.on_request = lambda: positions.append(place(database).position)
    commits_before = database.commits
    assert deliverer_of(database, event(1), event(2), event(3)).deliver(FEED)
    assert positions == [0, 1, 2]
    assert database.commits - commits_before == 4  # The first one takes the lease.


def test_event_type_that_is_removed_within_a_page_is_not_sent(
    site: Site, database: Database
) -> None:
    def unsubscribe() -> None:
        with database.transaction() as session:
            session.get_one(Webhook, "atlas").events = ["campaign.area_assigned.v1"]

    site.on_request = unsubscribe
    assert deliverer_of(database, event(1), event(2), event(3)).deliver(FEED)
    assert len(site.events) == 1
    assert place(database).position == 3


def test_replica_with_stale_page_sends_nothing(site: Site, database: Database) -> None:
    def read(*_: object, **__: object) -> Page:
        assert deliverer_of(database, event(1)).deliver(FEED)
        return Page([event(1)], 1, 1, "one", 0)

    assert not Deliverer(database, CIPHER, {"campaign": Mock(read=read)}, HERE).deliver(FEED)
    assert len(site.events) == 1


def test_lease_of_dead_replica_expires(site: Site, database: Database) -> None:
    deliverer = deliverer_of(database, event(1))
    with patch.object(Sender, "send", side_effect=SystemExit), pytest.raises(SystemExit):
        deliverer.deliver(FEED)
    assert not deliverer.deliver(FEED)
    with time_machine.travel(clock.now() + LEASE):
        assert deliverer.deliver(FEED)
    assert len(site.events) == 1


def test_replay_during_delivery_is_not_overwritten(site: Site, database: Database) -> None:
    site.on_request = lambda: replay(database, after=7)
    assert not deliverer_of(database, event(1), event(2)).deliver(FEED)
    assert place(database).position == 7
    assert place(database).leased_until is None


def test_revoking_connection_ends_delivery_within_page(site: Site, database: Database) -> None:
    def revoke() -> None:
        with database.transaction() as session:
            session.delete(session.get_one(Connection, "atlas"))

    site.on_request = revoke
    assert not deliverer_of(database, event(1), event(2)).deliver(FEED)
    assert len(site.events) == 1


def test_stopping_finishes_only_the_current_event(site: Site, database: Database) -> None:
    deliverer = deliverer_of(database, event(1), event(2))
    site.on_request = deliverer.stopping.set
    assert not deliverer.deliver(FEED)
    assert place(database).position == 1
    assert place(database).leased_until is None
    assert len(site.events) == 1


def test_response_sent_byte_by_byte_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sender, "TOTAL_SECONDS", 0.5)
    # A service runs with green sockets, which the timeout can interrupt.
    monkeypatch.setattr(urllib3.util.connection, "socket", green_socket)
    is_over = Event()

    def drip(listener: socket.socket) -> None:
        connection, _ = listener.accept()
        with connection, suppress(ConnectionError):
            while not is_over.wait(0.05):
                connection.send(b"H")

    with socket.create_server((HOST, 0)) as listener:
        thread = Thread(target=drip, args=(listener,), daemon=True)
        thread.start()
        with pytest.raises(SendFailed, match="Timeout"):
            send(f"http://{HOST}:{listener.getsockname()[1]}/")
        is_over.set()


def test_410_response_stops_delivery_immediately(site: Site, database: Database) -> None:
    site.status = 410
    deliverer_of(database, event(1)).deliver(FEED)
    assert place(database).failures == 1
    assert place(database).retry_at is None


def test_undecryptable_secret_counts_as_failure(database: Database) -> None:
    other = Cipher([Fernet.generate_key().decode()])
    assert not deliverer_of(database, event(1), cipher=other).deliver(FEED)
    assert place(database).failures == 1
    assert place(database).error == "no data key decrypts its secret"
    assert place(database).retry_at is not None


def test_unexpected_send_error_counts_as_failure(database: Database) -> None:
    with database.transaction() as session:
        session.get_one(Webhook, "atlas").secret = CIPHER.encrypt({"secret": "whsec_a"})
    with capture_logs() as lines:
        assert not deliverer_of(database, event(1)).deliver(FEED)
    assert place(database).failures == 1
    assert place(database).error == "Error"
    assert [line["event"] for line in lines] == ["webhook_failed"]


@contextmanager
def run(deliverer: Deliverer) -> Iterator[None]:
    """Run the deliverer in a background thread for the duration of the block."""
    thread = Thread(target=deliverer.run)
    thread.start()
    try:
        yield
    finally:
        deliverer.stopping.set()
        thread.join()


class Watched(Deliverer):
    """A Deliverer that counts its polling rounds."""

    rounds = 0

    def _due(self) -> set[Key]:
        self.rounds += 1
        return super()._due()


def test_delivery_is_paused_when_feed_cannot_be_read(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "POLL_SECONDS", 0.01)
    tried = []

    def read(*_: object, **__: object) -> Page:
        tried.append(1)
        raise ZeroDivisionError("hidden")

    deliverer = Watched(database, CIPHER, {"campaign": Mock(read=read)}, HERE)
    with capture_logs() as lines, run(deliverer):
        eventually(lambda: lines, "it is said")
        before = deliverer.rounds
        eventually(lambda: deliverer.rounds > before + 20, "it looks again")
        assert len(tried) == 1
    about = {"webhook": "atlas", "source": "campaign", "error": "ZeroDivisionError"}
    assert lines == [{"event": "webhook_paused", "log_level": "warning", **about}]


def test_slow_webhook_does_not_delay_other_feeds(
    site: Site, database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "POLL_SECONDS", 0.01)
    with database.transaction() as session:
        session.get_one(Webhook, "atlas").events = ["campaign", "training"]
        session.add(FeedPosition(webhook="atlas", source="training", epoch="one", position=0))
    site.on_request = Barrier(2, timeout=10).wait
    feeds = {
        "campaign": Feed([event(1)]),
        "training": Feed([event(2, "training.course_completed.v1")]),
    }
    with run(Deliverer(database, CIPHER, feeds, HERE)):
        eventually(lambda: len(site.events) == 2, "both requests are open at once", 20)


def test_delivering_to_removed_webhook_returns_false(database: Database) -> None:
    assert not deliverer_of(database, event(1)).deliver(Key("gone", "x"))


def test_redirect_is_not_followed(site: Site) -> None:
    site.status = 307
    with pytest.raises(SendFailed, match="answered 307"):
        send(site.url)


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


def test_hanging_lookup_counts_as_an_unknown_host(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(url_policy, "LOOKUP_TIMEOUT_SECONDS", 0.01)
    answers = [(2, 1, 6, "", ("93.184.215.14", 443))]
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: eventlet.sleep(30) or answers)
    with pytest.raises(url_policy.HostNotFound):
        resolve(HOOKS, [])


def test_plain_http_is_refused_outside_allowed_networks(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    answers = [(2, 1, 6, "", ("93.184.215.14", 80))]
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: answers)
    with pytest.raises(
        UrlRefused, match=r"public host: .* https://, unless SAMTAL_WEBHOOK_NETWORKS"
    ):
        resolve(urlsplit("http://hooks.example/"), HERE)
    assert resolve(HOOKS, HERE) == ["93.184.215.14"]


@pytest.mark.parametrize("host", ["2130706433", "0x7f000001", "127.1", "localhost"])
def test_alternative_spellings_of_localhost_are_refused(host: str) -> None:
    with pytest.raises(UrlRefused):
        resolve(urlsplit(f"https://{host}/"), [])


def test_dns_rebinding_cannot_redirect_delivery(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    lookups = []
    find = socket.getaddrinfo
    here = get_ident()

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
    send(url, [ip_network("127.0.0.1/32")])
    assert lookups == ["hooks.example", "127.0.0.1"]
    assert site.host == f"hooks.example:{site.server_port}"


@pytest.mark.parametrize(("name", "accepted"), [("xn--malm-8qa.example", 1), ("other.example", 0)])
def test_certificate_is_verified_against_host_name(
    site: Site, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, name: str, accepted: int
) -> None:
    path = certificate(tmp_path, name)
    find = socket.getaddrinfo
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(path)
    site.socket = context.wrap_socket(site.socket, server_side=True)
    monkeypatch.setenv("SSL_CERT_FILE", str(path))
    sender.tls_context.cache_clear()
    monkeypatch.setattr(socket, "getaddrinfo", lambda _, *more, **named: find(HOST, *more, **named))
    url = f"https://malmö.example:{site.server_port}/"
    if accepted:
        send(url)
    else:
        with pytest.raises(SendFailed, match="SSLError"):
            send(url)
    assert len(site.events) == accepted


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
    assert not deliverer_of(database, event(1)).deliver(FEED)
    assert site.events == []


def test_each_attempt_is_traced_unless_the_event_is_anonymous(
    site: Site, database: Database
) -> None:
    with capture_logs() as lines:
        for entry in (traced_event(1), event(2)):
            for status in (500, 204):
                site.status = status
                deliverer_of(database, entry).deliver(FEED)
                with database.transaction() as session:
                    session.get_one(FeedPosition, FEED).retry_at = clock.now()
    fields = ("event", "status", "correlation_ids", "position")
    assert [[line.get(name) for name in fields] for line in lines] == [
        ["webhook_failed", 500, [REQUEST_ID], 1],
        ["webhook_delivered", 204, [REQUEST_ID], 1],
        ["webhook_failed", 500, None, None],
    ]
    assert len(site.events) == 2
    assert [attempt["position"] for attempt in place(database).attempts] == [1, 1]
