"""The result of one check."""

from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from typing import Literal, NamedTuple

import click

from infra.config import SERVICES
from services.access.pages.status import Part, State

NAME_WIDTH = 28

NIGHTLY_BACKUP = "nightly backup"
RENEWAL = "renewal"
OPERATOR_MAIL = "operator mail"
VERIFICATION = "nightly verification"
WATCHER_JOBS = NIGHTLY_BACKUP, RENEWAL, OPERATOR_MAIL, VERIFICATION
"""The names under which `samtal watch` reports failures of its own background jobs."""

UPDATES = "security updates"
"""The name of the finding about old container images."""
COPY = "off-site copy"
"""The name of the finding about the copy of the backups."""

CAUSES = {
    "publishing": {"disk", "broker disk", "broker memory", "broker queues"},
    "broker disk": {"disk"},
    "waiting": {"server"},
    OPERATOR_MAIL: {"server"},
    "backup": {NIGHTLY_BACKUP},
    "certificate": {RENEWAL},
    "database outage": {"database", "database access", "database disk"},
    "broker outage": {"broker"},
    "publishing outage": {"broker", "broker disk", "broker memory", "broker queues"},
    "mail server outage": {"server"},
    "bounce mailbox outage": {"bounces"},
    **{
        kind: {"services", "restarts", "database", "broker"}
        for service in SERVICES
        for kind in (f"{service} outage", f"{service} feed outage")
    },
}
"""Maps each kind of check to the other checks whose failure would make it fail too."""


class Finding(NamedTuple):
    """The result of a check. If the check failed, `text` says how to fix the problem.

    `part` is the row of the status page that shows the result. `time` is set only for the checks of
    the last backup and of the certificate's expiry. `summary` is what the check adds to the
    doctor's row for its service, subscriber or webhook.

    A check that passed can have a `remark`. A "note" only informs. With "to do", Samtal works and
    /health says so, but the operator must act, as when the backups are no longer copied.
    """

    ok: bool
    name: str
    text: str
    part: Part = "services"
    remark: Literal["unused", "note", "to do"] | None = None
    time: datetime | None = None
    summary: str | None = None

    @property
    def kind(self) -> str:
        """The kind of check: the finding's name without any service name in front."""
        first, _, rest = self.name.partition(" ")
        # Each publisher's loss has its own things to check, so each must be shown.
        return rest if first in SERVICES and rest != "lost events" else self.name

    def print(self, width: int = NAME_WIDTH) -> None:
        mark = click.style("ok    ", fg="green") if self.ok else click.style("not ok", fg="red")
        if self.remark in ("note", "to do"):
            mark = click.style(f"{self.remark:<6}", fg="yellow")
        click.echo(f"{mark}  {self.name:<{width}}  {self.text}")


def check(name: str, function: Callable[..., str], *arguments: object) -> Finding:
    """Run a check function and return its result as a Finding.

    The function must return a status text on success, and raise ClickException on failure.
    """
    try:
        return Finding(True, name, function(*arguments))
    except click.ClickException as error:
        return Finding(False, name, error.message)


def about(part: Part, findings: Iterable[Finding]) -> list[Finding]:
    """Set the status page row (`part`) of each finding that still has the default row."""
    return [
        finding._replace(part=part) if finding.part == "services" else finding
        for finding in findings
    ]


def list_causes(findings: Iterable[Finding]) -> list[Finding]:
    """Return the failures that no other failure explains, with one finding per kind of check.

    A lack of disk space comes first, because the other remedies fail until there is room.
    """
    by_kind: dict[str, list[Finding]] = {}
    for finding in findings:
        if not finding.ok:
            by_kind.setdefault(finding.kind, []).append(finding)
    causes = []
    for kind, (first, *others) in by_kind.items():
        if CAUSES.get(kind, set()).isdisjoint(by_kind):
            services = ", ".join(other.name.partition(" ")[0] for other in others)
            text = f"{first.text} (also in {services})" if others else first.text
            causes.append(first._replace(text=text))
    return sorted(causes, key=lambda cause: cause.part != "disk")


def list_needing_attention(findings: Sequence[Finding]) -> list[Finding]:
    """Return what the operator must act on. The doctor prints this, and the watcher mails it."""
    tasks = [finding for finding in findings if finding.remark == "to do"]
    return list_causes(findings) + tasks


def list_rows(findings: Iterable[Finding]) -> list[Finding]:
    """Combine the findings into one row for each service, subscriber and webhook."""
    by_subject: dict[str, list[Finding]] = {service: [] for service in SERVICES}
    for finding in findings:
        first = finding.name.partition(" ")[0]
        by_subject.setdefault(first if first in SERVICES else finding.name, []).append(finding)
    rows = []
    for subject, own in by_subject.items():
        if summaries := [finding.summary for finding in own if finding.summary]:
            summaries += [
                f"{finding.kind} not ok" for finding in own if not (finding.ok or finding.summary)
            ]
            row = Finding(all(finding.ok for finding in own), subject, ", ".join(summaries))
            has_note = row.ok and any(finding.remark == "note" for finding in own)
            rows.append(row._replace(remark="note") if has_note else row)
    return rows


def state_of(part: Part, findings: Sequence[Finding]) -> State:
    own = [finding for finding in findings if finding.part == part]
    if not all(finding.ok for finding in own):
        return "failing"
    if any(finding.remark == "unused" for finding in own):
        return "unused"
    return "well" if own else "unknown"
