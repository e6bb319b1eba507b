import sys
from collections.abc import Iterator

import click

from infra import config
from infra.errors import ConfigError
from infra.observability.remedies import start_command
from samtal.client import Client
from samtal.doctor.checks import Examination
from samtal.doctor.finding import CHORES, Finding, list_causes, state_of
from services.access.pages.status import PARTS


@click.command("doctor")
@click.option("--all", "everything", is_flag=True, help="Run and list every check.")
def command(everything: bool) -> None:
    """Check the database, broker, services, mail, backup and certificate.

    If something is wrong, the output names the cause and the remedy, and the exit status is 1.
    """
    try:
        settings = config.load()
    except ConfigError as error:
        Finding(False, "configuration", str(error)).print(0)
        sys.exit(1)
    examination = Examination(settings, everything=everything)
    findings = [*examination.check_essentials(), *examination.check_details()]
    if examination.is_running:
        findings += _watcher_findings(examination.client)
    causes = list_causes(findings)
    if everything:
        for finding in findings:
            finding.print()
    else:
        if not causes:
            click.echo(_summarise(findings))
        for finding in [*causes, *(each for each in findings if each.remark == "note")]:
            finding.print(0)
    sys.exit(1 if causes else 0)


def _watcher_findings(client: Client) -> Iterator[Finding]:
    """Check that `samtal watch` runs, and repeat the failures that only it can know."""
    try:
        status = client.get_once("access", "/status")
    except click.ClickException as error:
        yield Finding(False, "watcher", error.message)
        return
    if status["watcher"] == "silent" and not client.settings.embedded:
        text = f"does not run, so nobody is told of problems. Run: {start_command('watch')}"
        yield Finding(False, "watcher", text)
    for part in status["parts"]:
        for problem in part["problems"]:
            if problem["check"] in CHORES:
                yield Finding(False, problem["check"], problem["text"], part["name"])


def _summarise(findings: list[Finding]) -> str:
    well, unused = (
        ", ".join(part for part in PARTS if state_of(part, findings) == state)
        for state in ("well", "unused")
    )
    return f"All is well: {well}." + (f" Not in use: {unused}." if unused else "")
