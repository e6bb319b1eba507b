"""The result of one check, and the three ways in which many results are summarised.

- `list_causes` leaves out failures that follow from another, so that the operator sees the cause.
- `list_rows` makes the table that `samtal doctor` prints last, with one row for each service.
- `state_of` gives the state of a part of the status page, such as "database" or "mail".

A check that is run on one service has a name that begins with the service. For example, the finding
"campaign publishing" has the `service` "campaign" and the `kind` "publishing".
"""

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

DEFAULT_PART: Part = "services"
"""The part of the status page for a finding that no code has put in another."""

# "mail" is a service's name, so the findings "mail waiting", "mail server" and "mail bounces" have
# these kinds.
MAIL_WAITING = "waiting"
MAIL_SERVER = "server"
MAIL_BOUNCES = "bounces"

# For each kind of finding, the kinds whose failure would make it fail too. For example, a full disk
# stops publishing, so if both checks fail, only "disk" is reported. An "outage" is what a running
# service reports that it cannot reach, as in the finding "campaign database outage".
CAUSES = {
    "publishing": {"disk", "broker disk", "broker memory", "broker queues"},
    "broker disk": {"disk"},
    MAIL_WAITING: {MAIL_SERVER},
    OPERATOR_MAIL: {MAIL_SERVER},
    "backup": {NIGHTLY_BACKUP},
    "certificate": {RENEWAL},
    "database outage": {"database", "database access", "database disk"},
    "broker outage": {"broker"},
    "publishing outage": {"broker", "broker disk", "broker memory", "broker queues"},
    "mail server outage": {MAIL_SERVER},
    "bounce mailbox outage": {MAIL_BOUNCES},
    **{
        kind: {"services", "restarts", "database", "broker"}
        for service in SERVICES
        for kind in (f"{service} outage", f"{service} feed outage")
    },
}


class Finding(NamedTuple):
    """The result of a check. If the check failed, `text` says how to fix the problem."""

    ok: bool
    name: str
    text: str
    part: Part = DEFAULT_PART
    """The part of the status page that shows the result."""
    remark: Literal["unused", "note", "to do"] | None = None
    """Qualifies a check that passed.

    "unused" means that the feature is not set up, and a "note" only informs. With "to do", Samtal
    works, but the operator must act, as when the backups are no longer copied.
    """
    time: datetime | None = None
    """When the last backup was taken, or when the certificate expires. Other checks have none."""
    summary: str | None = None
    """A few words for the doctor's table, such as "keeps restarting"."""

    @property
    def service(self) -> str | None:
        first_word = self.name.partition(" ")[0]
        return first_word if first_word in SERVICES else None

    @property
    def kind(self) -> str:
        """The name without its service. Failures of the same kind are reported as one."""
        rest = self.name.partition(" ")[2]
        # "campaign lost events" and "training lost events" stay apart, as their remedies differ.
        if self.service is None or rest == "lost events":
            return self.name
        return rest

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


def assign_part(part: Part, findings: Iterable[Finding]) -> list[Finding]:
    """Put the findings in a part of the status page, except those already moved to another."""
    return [
        finding._replace(part=part) if finding.part == DEFAULT_PART else finding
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
    for kind, failures in by_kind.items():
        is_explained = any(cause in by_kind for cause in CAUSES.get(kind, ()))
        if not is_explained:
            causes.append(_merge_alike(failures))
    return sorted(causes, key=lambda cause: cause.part != "disk")


def _merge_alike(failures: Sequence[Finding]) -> Finding:
    """Return the first failure, with an ending such as "(also in training, mail)" for the rest."""
    first, *others = failures
    if not others:
        return first
    services = ", ".join(other.name.partition(" ")[0] for other in others)
    return first._replace(text=f"{first.text} (also in {services})")


def list_needing_attention(findings: Sequence[Finding]) -> list[Finding]:
    """Return what the operator must act on. The doctor prints this, and the watcher mails it."""
    tasks = [finding for finding in findings if finding.remark == "to do"]
    return list_causes(findings) + tasks


def list_rows(findings: Iterable[Finding]) -> list[Finding]:
    """Combine the findings into one row for each service, subscriber and webhook.

    A row's text lists its findings' summaries, and then its failed checks that have no summary,
    such as "has lost events, publishing not ok". Without any summary, there is no row.
    """
    by_row: dict[str, list[Finding]] = {service: [] for service in SERVICES}
    for finding in findings:
        by_row.setdefault(finding.service or finding.name, []).append(finding)
    return [
        _combine(name, own)
        for name, own in by_row.items()
        if any(finding.summary for finding in own)
    ]


def _combine(name: str, findings: Sequence[Finding]) -> Finding:
    failures = [finding for finding in findings if not finding.ok]
    texts = [finding.summary for finding in findings if finding.summary]
    texts += [f"{failure.kind} not ok" for failure in failures if not failure.summary]
    row = Finding(not failures, name, ", ".join(texts))
    remarks = {finding.remark for finding in findings}
    if row.ok and "to do" in remarks:
        return row._replace(remark="to do")
    return row._replace(remark="note") if row.ok and "note" in remarks else row


def state_of(part: Part, findings: Sequence[Finding]) -> State:
    own = [finding for finding in findings if finding.part == part]
    if not all(finding.ok for finding in own):
        return "failing"
    if any(finding.remark == "unused" for finding in own):
        return "unused"
    return "well" if own else "unknown"
