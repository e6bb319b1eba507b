"""Reports events that a service has handled, but that their publisher has since lost."""

from collections.abc import Iterator

from infra.config import Config
from infra.events import losses
from infra.events.losses import Loss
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


def findings(settings: Config, service: str) -> Iterator[Finding]:
    """Yield one failure if the service has losses that are not acknowledged."""
    with open_database(settings, service) as database, database.read_only() as session:
        lost = losses.unacknowledged(session)
    if not lost:
        return
    if service == "metrics":
        remedy = "It rebuilds its counters by itself. If this stays, run: samtal rebuild"
    else:
        changes = "; ".join(dict.fromkeys(WHAT_TO_CHECK[loss.source] for loss in lost))
        remedy = (
            f"Check what was entered just before the failover or restore, and enter again what is "
            f"missing: {changes}. See docs/operating/failover.md. Then run: "
            f"samtal acknowledge-loss {service}"
        )
    text = f"{service} has handled {', and '.join(map(Loss.describe, lost))}. {remedy}"
    yield Finding(False, f"{service} lost events", text, summary="has handled lost events")
