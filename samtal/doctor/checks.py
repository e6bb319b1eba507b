"""Runs the checks of `samtal doctor`, skipping those that an earlier failure would make fail.

The caller first runs `check_essentials`. If the database, the broker and all services work, it goes
on to `check_details`. Otherwise it can use `check_during_failure`, to show what still works.
"""

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from email.utils import parsedate_to_datetime

from infra.config import SERVICES, Config
from infra.observability.remedies import is_compose, start_command
from samtal.backup import last_backup
from samtal.client import Client
from samtal.doctor import (
    broker,
    clock_leaps,
    data_key,
    database,
    first_start,
    images,
    key_location,
    lost_events,
    mail,
    management,
    programme,
    proxy,
    roles,
    services,
    subscribers,
    webhooks,
)
from samtal.doctor.counters import check_counters
from samtal.doctor.finding import Finding, assign_part, check
from samtal.doctor.gateway import certificate_findings, check_gateway
from samtal.doctor.machine import check_clock, check_disk
from samtal.doctor.sign_in import check_address, check_chair, check_matching, check_provider

SCOPES = ("metrics:read", "events:read", "ops", "access:settings")


class DoctorRun:
    """One run of `samtal doctor`'s checks.

    `everything` is the option --all. It keeps checking after a failure, and adds two checks that
    only give information.
    """

    def __init__(self, settings: Config, *, everything: bool = False) -> None:
        self.settings = settings
        self.everything = everything
        self.client = Client(settings, SCOPES)
        # Looking up the name of a stopped container can take seconds.
        with ThreadPoolExecutor(len(SERVICES)) as pool:
            answers = zip(SERVICES, pool.map(self.client.is_up, SERVICES), strict=True)
        self.running = [service for service, is_up in answers if is_up]
        """The services that answer over HTTP."""
        self.essentials_work = False
        """Whether the database, the broker and all services work. `check_essentials` sets it."""

    def check_essentials(self) -> list[Finding]:
        """Run the checks that are fast enough to repeat every few seconds."""
        settings = self.settings
        database_connection = database.connection_finding(settings)
        broker_connection = broker.connection_finding(settings)
        if not self.running:
            explanation = self._explain_no_services(database_connection, broker_connection)
            if explanation:
                return [explanation]
        database_findings = self._check_database(database_connection)
        may_use_database = self._may_continue_after(database_findings)
        findings = assign_part("database", database_findings)
        findings += assign_part("broker", [broker_connection])
        if may_use_database:
            findings += self._check_services()
        self.essentials_work = all(finding.ok for finding in findings)

        # Later failures don't count as essential, so the detailed checks still run. They may find
        # the cause of an outage that a service reports here, such as an unreachable mail server.
        outages = list(services.outage_findings(self.client, self.running))
        findings += [*outages, *self._explain_rejected_events(outages)]
        if may_use_database and "membership" in self.running:
            findings.append(last_backup.finding(settings))
            if is_compose():
                findings.append(last_backup.copy_finding(settings))
        # Checked even when a server is down, because a full disk may be what stopped the server.
        if settings.embedded or is_compose():
            findings += assign_part("disk", [check("disk", check_disk, settings.home)])
        findings += images.findings()
        return findings + assign_part("certificate", certificate_findings(settings))

    def check_details(self) -> Iterator[Finding]:
        """Run the slower checks, such as the mail server login, after `check_essentials`."""
        settings = self.settings
        client = self.client
        running = self.running
        if not (self.essentials_work or self.everything):
            return
        if settings.embedded:
            yield from key_location.findings(settings)
        else:
            yield from assign_part("broker", broker.findings(settings))
            for service in SERVICES:
                yield from database.findings(settings, service)
        for service in running:
            yield check(f"{service} live", _check_live, client, service)
        yield from clock_leaps.findings(client, running)
        yield from programme.findings(client, running)
        yield from self._check_sign_in()
        yield from proxy.findings(settings)
        for service in running:
            yield from services.findings(client, service)
            yield from services.restart_findings(settings, service)
        yield from lost_events.findings(settings, running)
        if "membership" in running:
            yield from roles.findings(settings)
        if "metrics" in running:
            yield check("counters", check_counters, settings)
        if "mail" in running:
            yield from assign_part("mail", mail.findings(client))
        yield from webhooks.findings(settings)

    def check_during_failure(self) -> Iterator[Finding]:
        """Check the services that still run. This replaces `check_details` during a failure."""
        for service in SERVICES:
            if service in self.running:
                yield from services.findings(self.client, service)
                yield from services.restart_findings(self.settings, service)
            else:
                yield Finding(False, service, "stopped", summary="stopped")
        yield from lost_events.findings(self.settings, self.running)
        if self.settings.broker_api:
            yield from subscribers.subscriber_findings(self.settings)
        if "access" in self.running:
            yield from webhooks.findings(self.settings)

    def _explain_no_services(
        self, database_connection: Finding, broker_connection: Finding
    ) -> Finding | None:
        """Return one finding in place of many if all is stopped, or if Samtal has never run."""
        if is_compose() and not database_connection.ok and not broker_connection.ok:
            return Finding(False, "services", f"Samtal is stopped. Run: {start_command()}")
        if database_connection.ok and broker_connection.ok:
            return first_start.finding(self.settings)
        return None

    def _explain_rejected_events(self, outages: Sequence[Finding]) -> list[Finding]:
        """Find why the broker rejects events, if another fault holds back the detailed checks."""
        is_rejecting = any(outage.summary == "publishing outage" for outage in outages)
        are_details_skipped = not (self.essentials_work or self.everything)
        if is_rejecting and are_details_skipped and self.settings.broker_api:
            return assign_part("broker", management.rejection_findings(self.settings))
        return []

    def _check_database(self, connection: Finding) -> list[Finding]:
        """Check the schemas if the connection works, and then the data key if they are current."""
        findings = [connection]
        if self._may_continue_after(findings):
            findings += database.schema_findings(self.settings)
        if self._may_continue_after(findings):
            findings.append(data_key.finding(self.settings))
        return findings

    def _may_continue_after(self, findings: Sequence[Finding]) -> bool:
        return self.everything or all(finding.ok for finding in findings)

    def _check_services(self) -> Iterator[Finding]:
        stopped = []
        for service in SERVICES:
            if service in self.running:
                continue
            # A service that keeps crashing needs another remedy than being started.
            if restarts := services.restart_findings(self.settings, service):
                yield from restarts
            else:
                stopped.append(service)
        if stopped:
            command = start_command(*(SERVICES if self.settings.embedded else stopped))
            text = f"stopped, or still starting: {', '.join(stopped)}. Run: {command}"
            yield Finding(False, "services", text)
        for service in self.running:
            yield check(f"{service} ready", _check_ready, self.client, service)

    def _check_sign_in(self) -> Iterator[Finding]:
        if "access" in self.running:
            yield check("gateway", check_gateway, self.settings, self.running)
            yield check("public address", check_address, self.client)
            yield check("sign-in provider", check_provider, self.client)
        # These two checks only give information, and the second reads the whole register.
        if self.everything and "access" in self.running:
            yield check("leadership", check_chair, self.client)
        if self.everything and "membership" in self.running:
            yield check("single sign-on matching", check_matching, self.client)


def _check_live(client: Client, service: str) -> str:
    def read_clock() -> datetime | None:
        date = client.date(service)
        return parsedate_to_datetime(date) if date else None

    return f"answers at {client.address(service)}, {check_clock(read_clock)}"


def _check_ready(client: Client, service: str) -> str:
    return f"knows {client.get_once(service, '/health/ready')['units']} units"
