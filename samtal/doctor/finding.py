"""The result of one check, and the three ways in which many results are summarised.

- `list_causes` leaves out failures that follow from another, so that the operator sees the cause.
- `list_rows` makes the table that `samtal doctor` prints last, with one row for each service.
- `state_of` gives the state of a part of the status page, such as "database" or "mail".

A check that is run on one service has a name that begins with the service. For example, the finding
"campaign publishing" has the `service` "campaign" and the `kind` "publishing".
"""

import re
from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from typing import Literal, NamedTuple

import click
import structlog

from infra.config import SERVICES
from infra.observability.remedies import start_command
from services.access.pages.status import Part, State

log = structlog.get_logger(__name__)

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

UNREADABLE = {"database", "{service} database"}
UNWRITABLE = {*UNREADABLE, "{service} database writes"}
NOT_RUNNING = {"{service} services", "{service} restarts"}
REJECTING = {"broker", "broker disk", "broker memory", "broker queues"}

# For each kind of finding, the `keys` of the failures that would make it fail too, where {service}
# is the finding's own. For example, a full disk stops publishing, so if both checks fail, only
# "disk" is reported. An "outage" is what a running service reports that it cannot reach, as in the
# finding "campaign database outage".
CAUSES = {
    "services": UNREADABLE,
    "publishing": {"disk", *REJECTING, *UNWRITABLE, *NOT_RUNNING},
    "lag": {"broker", *UNWRITABLE},
    "broker disk": {"disk"},
    "waiting": {"mail server"},  # The finding "mail waiting".
    OPERATOR_MAIL: {"mail server"},
    "watcher": {"access database writes"},
    "backup": {NIGHTLY_BACKUP},
    "certificate": {RENEWAL},
    "database outage": {*UNWRITABLE, "{service} database access", "{service} database disk"},
    "broker outage": {"broker"},
    "publishing outage": REJECTING,
    "mail server outage": {"mail server"},
    "bounce mailbox outage": {"mail bounces"},
    **{
        kind: {"broker", *(key.format(service=other) for key in UNWRITABLE | NOT_RUNNING)}
        for other in SERVICES
        for kind in (f"{other} outage", f"{other} feed outage")
    },
}

PARTICULARS = re.compile("|".join([r"\d+", *SERVICES]))
"""What may differ between the texts of two services that have the same fault."""


class Finding(NamedTuple):
    """The result of a check. If the check failed, `text` says how to fix the problem."""

    ok: bool
    name: str
    text: str
    part: Part = DEFAULT_PART
    """The part of the status page that shows the result."""
    remark: Literal["unused", "skipped", "note", "to do"] | None = None
    """Qualifies a check that passed.

    "unused" means that the feature is not set up, and a "note" only informs. With "to do", Samtal
    works, but the operator must act, as when the backups are no longer copied. The text of a
    "skipped" check says what it lacked.
    """
    time: datetime | None = None
    """When the last backup was taken, or when the certificate expires. Other checks have none."""
    summary: str | None = None
    """A few words for the doctor's table, such as "keeps restarting"."""
    services: tuple[str, ...] = ()
    """The services that the finding is about, if its name does not tell."""

    @property
    def service(self) -> str | None:
        first_word = self.name.partition(" ")[0]
        return first_word if first_word in SERVICES else None

    @property
    def kind(self) -> str:
        """The name without its service."""
        return self.name.partition(" ")[2] if self.service else self.name

    @property
    def keys(self) -> set[str]:
        """The names that tell this problem from others: one for each service that has it."""
        return {f"{service} {self.kind}" for service in self.services} or {self.name}

    def print(self, width: int = NAME_WIDTH) -> None:
        mark = click.style("ok    ", fg="green") if self.ok else click.style("not ok", fg="red")
        if self.remark in ("note", "to do"):
            mark = click.style(f"{self.remark:<6}", fg="yellow")
        text = self.text
        if self.remark == "skipped":
            mark = click.style("note  ", fg="yellow")
            text = f"not checked {text}"
        click.echo(f"{mark}  {self.name:<{width}}  {text}")


def check(name: str, function: Callable[..., str], *arguments: object) -> Finding:
    """Run a check function and return its result as a Finding.

    The function must return a status text on success, and raise ClickException on failure.
    """
    try:
        return Finding(True, name, function(*arguments))
    except click.ClickException as error:
        return Finding(False, name, error.message)


def describe_error(job: str, error: Exception) -> str:
    """Return an error's text for the operator. An unexpected error is also logged."""
    if isinstance(error, click.ClickException):
        return error.message
    log.error("job_failed", job=job, exc_info=error)
    return f"An error in Samtal ended it ({type(error).__name__}). Report it with the log"


def assign_part(part: Part, findings: Iterable[Finding]) -> list[Finding]:
    """Put the findings in a part of the status page, except those already moved to another."""
    return [
        finding._replace(part=part) if finding.part == DEFAULT_PART else finding
        for finding in findings
    ]


def list_causes(findings: Iterable[Finding]) -> list[Finding]:
    """Return the failures that no other failure explains, with the same fault given once.

    A lack of disk space comes first, because the other remedies fail until there is room.
    """
    failures = [finding for finding in findings if not finding.ok]
    failed = {key for failure in failures for key in failure.keys}
    alike: dict[tuple[str, str], list[Finding]] = {}
    for failure in failures:
        if not _is_explained(failure, failed):
            alike.setdefault((failure.kind, PARTICULARS.sub("", failure.text)), []).append(failure)
    return sorted(map(_merge_alike, alike.values()), key=lambda cause: cause.part != "disk")


def _is_explained(failure: Finding, failed: set[str]) -> bool:
    # A stopped service's queue has no consumer, for example, and the remedy is the same.
    own = failure.service
    if own and f"{own} services" in failed and failure.text.endswith(start_command(own)):
        return True
    return all(
        any(key.format(service=service) in failed for key in CAUSES.get(failure.kind, ()))
        for service in failure.services or [failure.service]
    )


def _merge_alike(failures: Sequence[Finding]) -> Finding:
    """Return the first failure, with an ending such as "(also in training, mail)" for the rest."""
    first = failures[0]
    services = tuple(failure.service for failure in failures if failure.service)
    if len(services) < 2:
        return first
    text = f"{first.text} (also in {', '.join(services[1:])})"
    return first._replace(text=text, services=services)


def list_skipped(findings: Iterable[Finding]) -> list[Finding]:
    """Return one note that names the skipped checks by what they lacked, or nothing."""
    by_lack: dict[str, dict[str, None]] = {}
    for finding in findings:
        if finding.remark == "skipped":
            by_lack.setdefault(finding.text, {})[finding.kind] = None
    text = "; ".join(f"{lack}: {', '.join(names)}" for lack, names in by_lack.items())
    return [Finding(True, "not checked", text, remark="note")] if text else []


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
        for name in finding.services or [finding.service or finding.name]:
            by_row.setdefault(name, []).append(finding)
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
    own = [finding for finding in findings if finding.part == part and finding.remark != "skipped"]
    if not all(finding.ok for finding in own):
        return "failing"
    if any(finding.remark == "unused" for finding in own):
        return "unused"
    return "well" if own else "unknown"
