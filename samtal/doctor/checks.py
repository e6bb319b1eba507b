"""Runs the checks of `samtal doctor`, so that one fault never hides another.

Each check names what it needs: a service's process, a service's database or the broker. It is
skipped only if one of those cannot be used at all. A check that runs, and fails because of another
fault, is left out later, by `list_causes`.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from email.utils import parsedate_to_datetime
from functools import partial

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
    programme,
    proxy,
    roles,
    services,
    webhooks,
)
from samtal.doctor.counters import check_counters
from samtal.doctor.finding import Finding, assign_part, check, describe_error
from samtal.doctor.gateway import certificate_findings, check_gateway
from samtal.doctor.machine import check_clock, check_disk
from samtal.doctor.sign_in import check_address, check_chair, check_matching, check_provider

SCOPES = ("metrics:read", "events:read", "ops", "access:settings")

BROKER = "broker"
DATABASES = tuple(f"{service} database" for service in SERVICES)


def whole(service: str) -> tuple[str, str]:
    """Return the needs of a check that asks a service about what it has stored."""
    return f"{service} database", service


class DoctorRun:
    """One run of `samtal doctor`'s checks: first `check_essentials`, and then `check_details`.

    `everything` is the option --all, which adds two checks that only give information.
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
        self._missing = {service: service for service in SERVICES if service not in self.running}
        """The needs that are not met, each with the words that the operator reads for it."""
        self._is_idle = False
        """Whether all is stopped, or Samtal has never run, so that one finding says it all."""

    def skip(self, name: str, needs: Sequence[str]) -> list[Finding]:
        """Return a finding that the named check is skipped, or nothing if its needs are met."""
        missing = [self._missing[need] for need in needs if need in self._missing]
        return [Finding(True, name, f"without {missing[0]}", remark="skipped")] if missing else []

    def run(
        self,
        name: str,
        needs: Sequence[str],
        function: Callable[..., Iterable[Finding] | Finding],
        *arguments: object,
    ) -> list[Finding]:
        """Return the findings of `function`, unless it is skipped. An error is one more failure."""
        findings = self.skip(name, needs)
        if findings:
            return findings
        try:
            result = function(*arguments)
            findings.extend([result] if isinstance(result, Finding) else result)
        except Exception as error:
            findings.append(Finding(False, name, describe_error(name, error)))
        return findings

    def check_essentials(self) -> list[Finding]:
        """Run the checks that are fast enough to repeat every few seconds."""
        settings = self.settings
        database_server = database.connection_finding(settings)
        broker_server = broker.connection_finding(settings)
        if not self.running and (idle := self._explain_idle(database_server, broker_server)):
            self._is_idle = True
            self._missing |= dict.fromkeys(DATABASES, "the database")
            # A full disk may be what has stopped the containers.
            return [idle, *(self._check_disk() if is_compose() else [])]
        if not broker_server.ok:
            self._missing[BROKER] = "the broker"
        findings = assign_part("database", self._check_databases(database_server))
        findings += assign_part("broker", [broker_server])
        findings += self._check_services()
        self.essentials_work = all(finding.ok for finding in findings)

        findings += services.outage_findings(self.client, self.running)
        findings += self.run("backup", whole("membership"), last_backup.finding, settings)
        if is_compose():
            findings.append(last_backup.copy_finding(settings))
        if settings.embedded or is_compose():
            findings += self._check_disk()
        findings += images.findings()
        certificate = self.run("certificate", (), certificate_findings, settings)
        return findings + assign_part("certificate", certificate)

    def check_details(self) -> Iterator[Finding]:
        """Run the slower checks, such as the mail server login."""
        if self._is_idle:
            return
        settings = self.settings
        client = self.client
        if settings.embedded:
            yield from self.run("key location", (), key_location.findings, settings)
        else:
            yield from assign_part(
                "broker", self.run("queues", [BROKER], broker.findings, settings)
            )
        working = [service for service in SERVICES if self._has(*whole(service))]
        for service in SERVICES:
            yield from self._check_work(service, working)
        yield from self.run("clock", (), clock_leaps.findings, client, working)
        yield from self.run("programme", (), programme.findings, client, working)
        yield from self._check_sign_in()
        yield from self.run("proxy", (), proxy.findings, settings)
        yield from self.run("lost events", (), lost_events.findings, settings, working)
        yield from self.run("roles", whole("membership"), roles.findings, settings)
        yield from self._check("counters", whole("metrics"), check_counters, settings)
        yield from assign_part(
            "mail", self.run("sending mail", whole("mail"), mail.findings, client)
        )
        yield from self.run("webhooks", whole("access"), webhooks.findings, settings)

    def _has(self, *needs: str) -> bool:
        return self._missing.keys().isdisjoint(needs)

    def _check(
        self, name: str, needs: Sequence[str], function: Callable[..., str], *arguments: object
    ) -> list[Finding]:
        return self.run(name, needs, partial(check, name, function, *arguments))

    def _explain_idle(self, database_server: Finding, broker_server: Finding) -> Finding | None:
        if is_compose() and not database_server.ok and not broker_server.ok:
            return Finding(False, "services", f"Samtal is stopped. Run: {start_command()}")
        if database_server.ok and broker_server.ok:
            return first_start.finding(self.settings)
        return None

    def _check_disk(self) -> list[Finding]:
        return assign_part("disk", self._check("disk", (), check_disk, self.settings.home))

    def _check_databases(self, server: Finding) -> Iterator[Finding]:
        """Check each service's database. One that is locked or read-only can still be read."""
        settings = self.settings
        yield server
        if not server.ok:
            self._missing |= dict.fromkeys(DATABASES, "the database")
        for service, name in zip(SERVICES, DATABASES, strict=True):
            if settings.embedded and not (settings.home / f"{service}.db").exists():
                continue
            if server.ok:
                [schema] = self._check(name, (), database.check_schema, settings, service)
                yield schema
                if not schema.ok:
                    self._missing[name] = f"the database of {service}"
            if not settings.embedded:
                yield from self._check(
                    f"{name} writes", [name], database.check_writes, settings, service
                )
        yield from self.run(data_key.NAME, ["membership database"], data_key.finding, settings)

    def _check_services(self) -> Iterator[Finding]:
        stopped = []
        for service, stored in zip(SERVICES, DATABASES, strict=True):
            restarts = self.run(
                f"{service} restarts", [stored], services.restart_findings, self.settings, service
            )
            yield from restarts
            # A service that keeps crashing needs another remedy than being started.
            if service not in self.running and all(finding.ok for finding in restarts):
                stopped.append(service)
            yield from self._check(
                f"{service} ready", whole(service), _check_ready, self.client, service
            )
        if stopped:
            command = start_command(*(SERVICES if self.settings.embedded else stopped))
            text = f"stopped, or still starting: {', '.join(stopped)}. Run: {command}"
            yield Finding(False, "services", text, summary="stopped", services=tuple(stopped))

    def _check_work(self, service: str, working: Sequence[str]) -> Iterator[Finding]:
        """Check that a service does its work. It can lag only behind the `working` services."""
        if not self.settings.embedded:
            for name in database.CHECKS:
                arguments = (self.settings, service, name)
                yield from self.run(
                    f"{service} {name}", [f"{service} database"], database.finding, *arguments
                )
        yield from self._check(f"{service} live", [service], _check_live, self.client, service)
        checks: dict[str, Callable[[Client, str], Iterator[Finding]]] = {
            "events": partial(services.event_findings, sources=working),
            "jobs": services.job_findings,
            "routes": services.route_findings,
        }
        for name, function in checks.items():
            yield from self.run(f"{service} {name}", whole(service), function, self.client, service)

    def _check_sign_in(self) -> Iterator[Finding]:
        client = self.client
        access = whole("access")
        yield from self._check("gateway", ["access"], check_gateway, self.settings, self.running)
        yield from self._check("public address", access, check_address, client)
        yield from self._check("sign-in provider", access, check_provider, client)
        # These two checks only give information, and the second reads the whole register.
        if self.everything:
            yield from self._check("leadership", access, check_chair, client)
            yield from self._check(
                "single sign-on matching", whole("membership"), check_matching, client
            )


def _check_live(client: Client, service: str) -> str:
    def read_clock() -> datetime | None:
        date = client.date(service)
        return parsedate_to_datetime(date) if date else None

    return f"answers at {client.address(service)}, {check_clock(read_clock)}"


def _check_ready(client: Client, service: str) -> str:
    return f"knows {client.get_once(service, '/health/ready')['units']} units"
