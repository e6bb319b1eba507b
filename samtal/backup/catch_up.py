"""Runs the restored services until each has handled the others' events."""

import random
import socket
import time
from dataclasses import replace

import click

from infra.config import SERVICES, Config
from samtal.backup.target import consuming_services
from samtal.client import Client
from samtal.demo.server_process import LOG_FILE, serving, wait_until_ready

POLL_SECONDS = 0.5
STALL_TIMEOUT_SECONDS = 300.0

PRIVATE_PORTS = range(5_000, 8_000)
"""Below the ports that the system gives to outgoing connections.

The first services to start open many connections, which could take the port of a later service.
"""


def catch_up(settings: Config) -> None:
    """Run the services on private ports, hidden from users, until they have handled all events."""
    private = replace(settings, addresses=free_addresses(), listen=None)
    client = Client(private, ["metrics:read", "events:read", "ops"])
    # Hold all mail for now, because this process may lack the mail server's settings.
    with serving(private, SAMTAL_MAIL_RATE="0") as process:
        wait_until_ready(process, client, settings.home / LOG_FILE)
        _wait_until_current(private, client)


def free_addresses() -> dict[str, str]:
    # The order is random, so that two restores on one machine seldom choose the same ports.
    free_ports = filter(_is_free, random.sample(PRIVATE_PORTS, len(PRIVATE_PORTS)))
    return {service: f"127.0.0.1:{next(free_ports)}" for service in SERVICES}


def _is_free(port: int) -> bool:
    try:
        socket.create_server(("127.0.0.1", port)).close()
    except OSError:
        return False
    return True


def _wait_until_current(settings: Config, client: Client) -> None:
    """Wait until no service has unhandled events, in two consecutive polls.

    One poll is not enough, because handling an event can publish another.
    """
    previous = None
    changed_at = time.monotonic()
    while True:
        lags = [
            source["behind_events"]
            for service in SERVICES
            for source in client.get(service, "/freshness")["sources"]
        ]
        # A service that does not yet consume from the broker also counts as being behind.
        lags.append(len(SERVICES) - len(consuming_services(settings)) if settings.amqp_uri else 0)
        if lags != previous:
            previous = lags
            changed_at = time.monotonic()
        elif set(lags) == {0}:
            return
        elif time.monotonic() - changed_at > STALL_TIMEOUT_SECONDS:
            raise click.ClickException("The services have stopped catching up.")
        time.sleep(POLL_SECONDS)
