"""Reports events that a service has handled, but that their publisher has since lost."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from datetime import datetime

from infra.config import Config
from infra.events import losses
from infra.localisation import clock
from samtal.doctor.finding import Finding
from samtal.installation.migrate import open_database

WHAT_TO_CHECK = {
    "membership": "appointments, ended roles, new members, departures, merges, erasures and units",
    "campaign": "reports, activities and sign-ups",
    "training": "enrolments and completed courses",
    "metrics": "targets",
    "access": "revoked connections, invitations and passkeys",
    "mail": "unsubscriptions and choices about calls",
}
"""For each publisher, the changes that other services copy from it."""


def findings(settings: Config, services: Iterable[str]) -> Iterator[Finding]:
    """Yield one failure for each publisher whose losses these services have not acknowledged."""
    counts: dict[str, Counter[str]] = defaultdict(Counter)
    found_at: dict[str, datetime] = {}
    for service in services:
        with open_database(settings, service) as database, database.read_only() as session:
            for loss in losses.unacknowledged(session):
                counts[loss.source][service] += loss.count
                found_at.setdefault(loss.source, loss.found_at)
    for source, by_service in counts.items():
        if by_service.keys() == {"metrics"}:
            remedy = "Metrics rebuilds its counters by itself. If this stays, run: samtal rebuild"
        else:
            changes = WHAT_TO_CHECK.get(source, f"changes in {source}")
            remedy = (
                f"Check what was entered just before the failover or restore, and enter again what "
                f"is missing: {changes}. See docs/operating/failover.md. Then run: "
                "samtal acknowledge-loss"
            )
        handled = ", ".join(f"{count} in {service}" for service, count in by_service.items())
        text = (
            f"{source} has lost events that were already handled: {handled} "
            f"(found {clock.rfc3339(found_at[source])[:16]}Z). {remedy}"
        )
        yield Finding(False, f"{source} lost events", text, summary="has lost events")
