"""End-to-end tests of the `samtal webhook` commands, with running services."""

import ssl
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
import requests

from tests.access.client import ok
from tests.access.webhooks.sample_site import Site, site
from tests.conftest import System
from tests.samtal import in_process
from tests.samtal.backup.installation import Installation
from tests.samtal.broker_admin import virtual_host
from tests.samtal.integrations.conversations import received, report
from tests.servers import PostgresServer, RabbitServer, free_ports
from tests.support import fork_server
from tests.support.certificates import certificate
from tests.support.databases import clone_all_databases
from tests.support.process import eventually

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

pytestmark = pytest.mark.slow
EVENTS = ("--events", "campaign.conversation_logged")
CLOUD_EVENTS = "application/cloudevents+json"
REFUSED = {
    "ftp://hooks.example/": "must begin with https://",
    "https://127.0.0.2/": "to allow it, add that network to SAMTAL_WEBHOOK_NETWORKS",
}


def test_operator_manages_webhook_over_https(tmp_path: Path, site: Site) -> None:
    pem = certificate(tmp_path, "localhost")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    site.socket = context.wrap_socket(site.socket, server_side=True)
    url = f"https://localhost:{site.server_port}/"
    env = {"SSL_CERT_FILE": str(pem), "SAMTAL_WEBHOOK_NETWORKS": "127.0.0.1,::1"}
    installation = Installation(tmp_path / "var", env)
    samtal = installation.samtal
    with installation.running() as system:
        add = ("webhook", "add", "atlas", url, *EVENTS)
        assert "First run: samtal connection add atlas" in samtal(*add, ok=False)
        samtal("connection", "add", "atlas")
        for refused, why in REFUSED.items():
            assert why in samtal("webhook", "add", "atlas", refused, *EVENTS, ok=False)
        site.secret = samtal(*add).strip()
        assert "exists already" in samtal(*add, ok=False)
        first = report(system)
        eventually(lambda: received(site) == [first], "the event arrives")

        site.status = 410
        second = report(system)
        eventually(lambda: "stopped" in samtal("webhook", "list"), "delivery stops")
        diagnosis = samtal("doctor", ok=False)
        assert "campaign (answered 410). See the attempts with `samtal logs follow " in diagnosis
        assert "Solve the problem, then run: samtal webhook replay atlas" in diagnosis
        site.status = 204
        site.secret = samtal("webhook", "rotate-secret", "atlas").split()[0]
        samtal("webhook", "change", "atlas", f"{url}new", *EVENTS)
        eventually(lambda: received(site) == [first, second], "the waiting event arrives")
        assert "samtal webhook replay" not in samtal("doctor", ok=None)

        replay = ("webhook", "replay", "atlas")
        assert "The feed of campaign ends at position" in samtal(*replay, "--after", 999, ok=False)
        assert "YYYY-MM-DD" in samtal(*replay, "--since", "last week", ok=False)
        assert "to 0, 2 events will be sent again" in samtal(*replay, "--since", "2020-01-01")
        assert "webhook_moved" in system.running["access"].log.read_text()
        eventually(lambda: received(site) == [first, second] * 2, "both arrive again")

        change = ["webhook", "change", "atlas", url, *EVENTS]
        assert site.content_type == "application/json"
        keyed = [*change, "--header", "X-Api-Key", "--content-type", CLOUD_EVENTS]
        in_process.samtal(keyed, installation.home, installation.env, typed="sesame\n")
        site.secret = samtal("webhook", "rotate-secret", "atlas").split()[0]
        assert "answered 204" in samtal("webhook", "test", "atlas")
        assert site.events[-1]["type"] == "samtal.webhook_test.v1"
        assert site.key == "sesame"
        samtal(*change, "--no-header")
        site.status = 403
        assert "answered 403" in samtal("webhook", "test", "atlas", ok=False)
        assert site.key is None
        assert site.content_type == CLOUD_EVENTS

        samtal("webhook", "remove", "atlas")
        assert "There is no webhook" in samtal("webhook", "remove", "atlas", ok=False)


def test_failing_webhook_is_shown_to_the_operator_and_retried_by_its_own_system(
    tmp_path: Path, site: Site
) -> None:
    installation = Installation(tmp_path / "var", {})
    with installation.running() as system:

        def connect(name: str) -> str:
            """Add a connection without scopes, and return its token."""
            lines = installation.samtal("connection", "add", name).splitlines()
            values = dict(line.split("=", 1) for line in lines if "=" in line)
            client = (values["CLIENT_ID"], values["CLIENT_SECRET"])
            grant = {"grant_type": "client_credentials"}
            url = f"{system.url('access')}/oauth/token"
            return str(requests.post(url, grant, auth=client, timeout=90).json()["access_token"])

        def read_state(token: str, name: str = "atlas") -> requests.Response:
            return system.call("GET", "access", f"/webhooks/{name}", token=token)

        own_token = connect("atlas")
        other_token = connect("other")
        site.secret = installation.samtal("webhook", "add", "atlas", site.url, *EVENTS).strip()
        site.status = 500
        report(system)
        eventually(lambda: read_state(own_token).json()["feeds"][0]["failures"], "an attempt fails")

        state = read_state(own_token)
        attempt = state.json()["feeds"][0]["attempts"][0]
        assert attempt["http_status"] == 500
        assert "from=samtal" not in state.text
        assert read_state(other_token).status_code == 403
        assert read_state(other_token, "other").status_code == 404
        assert system.call("GET", "access", "/webhooks", token=own_token).status_code == 403

        log = system.running["access"].log
        followed = ("logs", "follow", attempt["request_id"], log)
        eventually(lambda: "answered 500" in installation.samtal(*followed), "the log has it")
        metrics = system.call("GET", "access", "/prometheus").text
        assert 'samtal_webhook_failures{source="campaign",webhook="atlas"}' in metrics
        assert 'samtal_webhook_lag_seconds{source="campaign",webhook="atlas"}' in metrics

        def retry(token: str) -> requests.Response:
            return system.call("POST", "access", "/webhooks/atlas/retry", {}, token)

        def read_feed() -> dict[str, object]:
            return read_state(own_token).json()["feeds"][0]

        site.status = 410
        failing_since = read_feed()["failing_since"]
        ok(retry(own_token))
        eventually(lambda: read_feed()["is_stopped"], "Samtal gives up")
        assert read_feed()["failing_since"] == failing_since
        site.status = 204
        assert retry(other_token).status_code == 403
        ok(retry(own_token))
        eventually(lambda: read_feed()["failures"] == 0, "the event is delivered")


@pytest.fixture
def replicated(
    tmp_path: Path, broker: RabbitServer, databases: PostgresServer
) -> Iterator[tuple[Installation, System]]:
    """An installation with PostgreSQL and RabbitMQ, and a second replica of access."""
    with virtual_host(broker, "webhooks") as uri, ExitStack() as stack:
        env = {"SAMTAL_AMQP_URI": uri, **clone_all_databases(databases, "webhooks")}
        installation = Installation(tmp_path, env)
        system = stack.enter_context(installation.running(["membership", "campaign", "access"]))
        ports = installation.ports | {"access": free_ports(1)[0]}
        env |= {"SAMTAL_WEBHOOK_NETWORKS": "127.0.0.0/8"}
        stack.callback(fork_server.start(["access"], tmp_path, env, ports=ports).close)
        yield installation, system


@pytest.mark.extended
def test_two_replicas_send_each_event_once_in_order(
    replicated: tuple[Installation, System], site: Site
) -> None:
    installation, system = replicated
    reports = [report(system) for _ in range(40)]
    # Sending then outlasts the replicas' polling interval several times.
    site.on_request = lambda: time.sleep(0.1)
    eventually(
        lambda: "CLIENT_ID" in installation.samtal("connection", "add", "atlas", ok=None),
        "access knows the party",
    )
    site.secret = installation.samtal(
        "webhook", "add", "atlas", site.url, *EVENTS, "--from-start"
    ).strip()
    reports.append(report(system))
    eventually(lambda: reports[-1] in received(site), "the last event arrives")
    assert received(site) == reports

    # The replay finds the time in another process's feed.
    site.on_request = lambda: None
    since = site.events[-2]["time"]
    said = installation.samtal("webhook", "replay", "atlas", "--since", since)
    assert "will be sent again" in said
    eventually(lambda: received(site)[len(reports) :][-2:] == reports[-2:], "two arrive again")
