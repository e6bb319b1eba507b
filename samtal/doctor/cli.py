import sys
import time
from collections.abc import Iterator

import click

from infra import config
from infra.config import Config
from infra.core import version
from infra.core.errors import ConfigError
from infra.observability.remedies import start_command
from samtal.client import Client
from samtal.doctor.checks import DoctorRun, whole
from samtal.doctor.finding import (
    WATCHER_JOBS,
    Finding,
    list_causes,
    list_needing_attention,
    list_rows,
    list_skipped,
    state_of,
)
from services.access.pages.status import PARTS

POLL_SECONDS = 3


@click.command("doctor")
@click.option("--all", "everything", is_flag=True, help="List every check, also those that pass.")
@click.option(
    "--wait",
    type=click.IntRange(0),
    default=0,
    help="Seconds to wait for a starting installation to pass the checks, and /health to say so.",
)
def command(everything: bool, wait: int) -> None:
    """Check the database, broker, services, disk, mail, backup and certificate.

    If something is wrong, the output names the cause and the remedy, and the exit status is 1.
    A line marked "to do" or "note" leaves the status at 0, because Samtal still works.
    One row follows for each service, subscriber and webhook.
    """
    click.echo(version.describe(), err=True)
    try:
        settings = config.load()
    except ConfigError as error:
        Finding(False, "configuration", str(error)).print(width=0)
        sys.exit(1)
    deadline = time.monotonic() + wait
    doctor_run, findings = _examine(settings, everything=everything)
    while time.monotonic() < deadline and (list_causes(findings) or not _is_healthy(settings)):
        time.sleep(POLL_SECONDS)
        doctor_run, findings = _examine(settings, everything=everything)
    causes = list_causes(findings)
    if everything:
        for finding in findings:
            finding.print()
    else:
        if not causes:
            click.echo(_summarise(findings))
        # A note whose summary says it all is in the rows.
        notes = [f for f in findings if f.remark == "note" and f.text != f.summary]
        for finding in list_needing_attention(findings) + notes + list_skipped(findings):
            finding.print(width=0)
        if doctor_run.running:
            _print_rows(findings)
    sys.exit(1 if causes else 0)


def _examine(settings: Config, *, everything: bool) -> tuple[DoctorRun, list[Finding]]:
    doctor_run = DoctorRun(settings, everything=everything)
    findings = [*doctor_run.check_essentials(), *doctor_run.check_details()]
    if doctor_run.running:
        findings += doctor_run.run("watcher", whole("access"), _watcher_findings, doctor_run.client)
    return doctor_run, findings


def _print_rows(findings: list[Finding]) -> None:
    rows = list_rows(findings)
    click.echo()
    for row in rows:
        row.print(max(len(other_row.name) for other_row in rows))


def _is_healthy(settings: Config) -> bool:
    """Whether /health answers 200, which reflects the latest checks made by `samtal watch`."""
    # Embedded mode needs no watcher, so there may be nothing to wait for.
    if settings.embedded:
        return True
    try:
        Client(settings, []).get_once("access", "/health")
    except click.ClickException:
        return False
    return True


def _watcher_findings(client: Client) -> Iterator[Finding]:
    """Yield a failure if `samtal watch` is not running, and one for each of its failed jobs."""
    status = client.get_once("access", "/status")
    if status["watcher"] == "silent" and not client.settings.embedded:
        text = (
            f"has not reported lately, so problems may go unnoticed. Run: {start_command('watch')}"
        )
        yield Finding(False, "watcher", text)
    for part in status["parts"]:
        for problem in part["problems"]:
            if problem["check"] in WATCHER_JOBS:
                yield Finding(False, problem["check"], problem["text"], part["name"])


def _summarise(findings: list[Finding]) -> str:
    if tasks := list_needing_attention(findings):
        return f"Samtal works, but needs attention: {', '.join(task.name for task in tasks)}."
    well = ", ".join(part for part in PARTS if state_of(part, findings) == "well")
    unused = ", ".join(part for part in PARTS if state_of(part, findings) == "unused")
    return f"All is well: {well}." + (f" Not in use: {unused}." if unused else "")
