import sys
from collections.abc import Iterator
from datetime import datetime, timedelta
from email.utils import parsedate_to_datetime

import click

from infra import clock, config
from infra.config import SERVICES, Config
from infra.errors import ConfigError
from samtal.backup import last_backup
from samtal.client import Client
from samtal.doctor import (
    broker,
    data_key,
    database,
    first_start,
    key_location,
    mail,
    programme,
    webhooks,
)
from samtal.doctor.finding import Finding, check
from samtal.doctor.gateway import check_gateway
from samtal.doctor.machine import check_clock, check_disk
from samtal.doctor.sign_in import check_address, check_chair, check_matching, check_provider

RECENT = timedelta(hours=1)
MAX_LETTERS = 500
MAX_LAG_SECONDS = 10.0


@click.command("doctor")
def command() -> None:
    """Check the services, gateway, sign-in, keys, databases, broker, events, mail and webhooks.

    If something is wrong, the output says what to do, and the exit status is 1.
    """
    try:
        settings = config.load()
    except ConfigError as error:
        Finding(False, "configuration", str(error)).print()
        sys.exit(1)
    healthy = True
    for finding in findings(settings):
        finding.print()
        healthy = healthy and finding.ok
    sys.exit(0 if healthy else 1)


def findings(settings: Config) -> Iterator[Finding]:
    """Run all checks, and yield each result as soon as it is known. Prints nothing."""
    client = Client(settings, ["metrics:read", "events:read", "ops"])
    if not_started := first_start.finding(settings, client):
        yield not_started
        return
    mode = f"embedded, files under {settings.home}" if settings.embedded else "real"
    yield Finding(True, "configuration", mode)
    running = []
    for service in SERVICES:
        live = check(f"{service} live", _check_live, client, service)
        yield live
        if client.is_up(service):
            running.append(service)
            yield check(f"{service} ready", _check_ready, client, service)
    yield from programme.findings(client, running)
    yield from _sign_in_findings(settings, client, running)
    yield data_key.finding(settings)
    if settings.embedded:
        yield check("disk", check_disk, settings.home)
        yield from key_location.findings(settings)
    else:
        for service in SERVICES:
            yield from database.findings(settings, service)
        yield from broker.findings(settings)
    for service in running:
        yield from _event_findings(client, service)
    if "mail" in running:
        yield from mail.findings(client)
    yield from webhooks.findings(settings)
    if "membership" in running:
        yield check("backup", last_backup.check_recent, settings)


def _check_live(client: Client, service: str) -> str:
    def read_clock() -> datetime | None:
        date = client.date(service)
        return parsedate_to_datetime(date) if date else None

    return f"answers at {client.address(service)}, {check_clock(read_clock)}"


def _check_ready(client: Client, service: str) -> str:
    return f"knows {client.get_once(service, '/health/ready')['units']} units"


def _sign_in_findings(settings: Config, client: Client, running: list[str]) -> Iterator[Finding]:
    if "access" in running:
        yield check("gateway", check_gateway, settings, running)
        yield check("public address", check_address, client)
        yield check("leadership", check_chair, client)
        yield check("sign-in provider", check_provider, client)
    if "membership" in running:
        yield check("account matching", check_matching, client)


def _event_findings(client: Client, service: str) -> Iterator[Finding]:
    try:
        report = client.get_once(service, "/freshness")
        recent = _count_recent_letters(client, service) if report["kept"] else 0
    except click.ClickException as error:
        yield Finding(False, f"{service} events", error.message)
        return
    for source in report["sources"] if service == "metrics" else ():
        seconds = source["behind_seconds"] or 0
        text = f"metrics is {source['behind_events']} events and {seconds:.1f} s behind"
        if seconds > MAX_LAG_SECONDS:
            text += ". Wait a little. If the lag stays, read the log of metrics"
        yield Finding(seconds <= MAX_LAG_SECONDS, f"lag from {source['source']}", text)
    stopped = report["set_aside"]
    text = "none"
    if report["kept"]:
        text = f"{report['kept']}, of which {stopped} are not retried automatically"
    if recent:
        text += f". {recent}{' or more' if recent == MAX_LETTERS else ''} are from the last hour"
    if stopped or recent:
        text += f". List them with: samtal dead-letters list --subscription {service}"
    yield Finding(not (stopped or recent), f"{service} dead letters", text)
    for event in report["returned"]:
        text = f"{event['count']} {event['name']}, the last at {event['returned_at'][:19]}Z"
        yield Finding(True, f"{service} unroutable", f"{text}. No queue is bound to them")


def _count_recent_letters(client: Client, service: str) -> int:
    since = clock.now() - RECENT
    letters = client.get_once(service, f"/dead-letters?limit={MAX_LETTERS}")["items"]
    return sum(datetime.fromisoformat(each["first_failed_at"]) > since for each in letters)
