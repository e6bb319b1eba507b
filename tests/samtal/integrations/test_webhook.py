"""End-to-end tests of the `samtal webhook` commands, with running services."""

import ssl
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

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
REFUSED = {
    "ftp://hooks.example/": "must begin with https://",
    "https://10.1.2.3/": "to allow it, add that network to SAMTAL_WEBHOOK_NETWORKS",
    "http://93.184.215.14/": "is a public host",
}


def test_operator_manages_webhook_over_https(tmp_path: Path, site: Site) -> None:
    pem = certificate(tmp_path, "localhost")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    site.socket = context.wrap_socket(site.socket, server_side=True)
    url = f"https://localhost:{site.server_port}/"
    env = {"SSL_CERT_FILE": str(pem), "SAMTAL_WEBHOOK_NETWORKS": "127.0.0.0/8,::1"}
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
        remedy = "campaign (answered 410). Solve the problem, then run: samtal webhook replay atlas"
        assert remedy in samtal("doctor", ok=False)
        site.status = 204
        site.secret = samtal("webhook", "rotate-secret", "atlas").split()[0]
        samtal("webhook", "change", "atlas", f"{url}new", *EVENTS)
        eventually(lambda: received(site) == [first, second], "the waiting event arrives")
        assert "samtal webhook replay" not in samtal("doctor", ok=None)

        samtal("webhook", "replay", "atlas", "--after", 0)
        eventually(lambda: received(site) == [first, second] * 2, "both arrive again")

        change = ["webhook", "change", "atlas", url, *EVENTS]
        keyed = [*change, "--header", "X-Api-Key"]
        in_process.samtal(keyed, installation.home, installation.env, typed="sesame\n")
        site.secret = samtal("webhook", "rotate-secret", "atlas").split()[0]
        assert "answered 204" in samtal("webhook", "test", "atlas")
        assert site.events[-1]["type"] == "samtal.webhook_test.v1"
        assert site.key == "sesame"
        samtal(*change, "--no-header")
        site.status = 403
        assert "answered 403" in samtal("webhook", "test", "atlas", ok=False)
        assert site.key is None

        samtal("webhook", "remove", "atlas")
        assert "There is no webhook" in samtal("webhook", "remove", "atlas", ok=False)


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
