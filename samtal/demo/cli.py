import sys
from collections.abc import Iterator
from contextlib import contextmanager

import click

from infra import clock, config, preflight
from infra.config import SERVICES, Config
from infra.organisation.tree import ROOT
from samtal.board import board
from samtal.client import Client, Refused, sign_token
from samtal.demo import compare, organisation, state
from samtal.demo.compare import Difference
from samtal.demo.plan import DEFAULT_SCALE, DEFAULT_SEED, Plan
from samtal.demo.player import Player
from samtal.demo.server_process import LOG_FILE, Process, Stopped, serving, wait_until_ready
from samtal.terminal import progress, stdout_console

SCOPES = (
    *("membership:read", "membership:write", "campaign:write", "training:read", "training:write"),
    *("metrics:read", "metrics:targets", "events:read"),
)
MAX_PRINTED_DIFFERENCES = 20
INTERRUPTED = 130
UNAUTHORIZED = 401
NOT_FOUND = 404


@click.command("demo")
@click.option(
    "--scale",
    type=click.FloatRange(0.0005, 1.0),
    help=f"Share of the programme's real figures. [default: {DEFAULT_SCALE}, or the first run's]",
)
@click.option(
    "--seed",
    type=click.IntRange(0),
    help=f"The same seed plays the same facts. [default: {DEFAULT_SEED}, or the first run's]",
)
@click.option("--exit", "exits", is_flag=True, help="Stop after showing the goal board.")
def command(scale: float | None, seed: int | None, exits: bool) -> None:
    """Play last year and this year up to today, through the HTTP APIs.

    If no services are running, the demo starts them, embedded, and keeps serving. It compares the
    goal board with the facts it played. On a difference, the exit status is 1. A later run adds
    only what is new.
    """
    settings = config.load()
    client = Client(settings, SCOPES)
    try:
        with _services(settings, client) as process:
            wrong = _play(settings, client, scale, seed)
            _print_differences(wrong)
            if not exits:
                _print_address(settings, is_new=process is not None)
                if process is not None:
                    _keep_serving(process, settings)
                    return
    except Stopped:
        sys.exit(INTERRUPTED)
    sys.exit(1 if wrong else 0)


@contextmanager
def _services(settings: Config, client: Client) -> Iterator[Process | None]:
    """Start the services unless they are running. None if they were not started here."""
    if client.is_up("membership") or not settings.embedded:
        _check_installation(client)
        yield None
        return
    preflight.check(settings, SERVICES)
    with serving(settings) as process:
        with progress() as bars:
            task = bars.add_task("Starting the services", total=None)
            wait_until_ready(process, client, settings.home / LOG_FILE)
            bars.update(task, total=1, completed=1)
        yield process


def _check_installation(client: Client) -> None:
    try:
        client.get_once("membership", "/vocabulary")
    except Refused as refusal:
        if refusal.status not in (UNAUTHORIZED, NOT_FOUND):
            raise
        other = "Another program"
        if refusal.status == UNAUTHORIZED:
            other = "Another installation of Samtal"
        raise click.ClickException(
            f"{other} answers at {client.address('membership')}. Stop it, or set "
            "SAMTAL_MEMBERSHIP_ADDRESS and those of the other services to free addresses, such as "
            "127.0.0.1:9001."
        ) from refusal


def _play(
    settings: Config, client: Client, scale: float | None, seed: int | None
) -> list[Difference]:
    today = clock.today()
    with progress() as bars:
        branches = organisation.prepare(client, bars)
        empty = not client.get("membership", "/members", unit=ROOT, limit=1)["items"]
        run = state.load(settings.home, scale, seed, today, empty=empty)
        plan = Plan(run.scale, run.seed, run.first_year, today, run.imported_on, branches)
        expected = Player(client, bars, run.played_until).play(plan).expected
        compare.wait_until_counted(client, expected, bars)
        wrong = compare.find_differences(client, expected, plan, bars)
    run.finished(today).save(settings.home)
    console = stdout_console()
    for year in plan.years:
        goals = client.get("metrics", "/goals", unit=ROOT, year=year)
        console.print(board(goals, console.width))
    console.print(f"The demo plays the programme's real figures at {plan.scale * 100:g} % scale.")
    return wrong


def _print_differences(wrong: list[Difference]) -> None:
    if not wrong:
        click.echo("The board shows every number that was played, in every unit.")
        return
    click.echo(
        f"{len(wrong)} numbers on the board differ from what the demo played. This is expected if "
        "anything else was recorded here:",
        err=True,
    )
    for difference in wrong[:MAX_PRINTED_DIFFERENCES]:
        click.echo(f"  {difference}", err=True)


def _print_address(settings: Config, *, is_new: bool) -> None:
    # Embedded, all services answer at the address of the pages.
    pages = settings.url("access")
    metrics = f"{pages}/metrics" if settings.embedded else settings.url("metrics")
    status = "Serving until Ctrl-C." if is_new else "Samtal was running already, and still is."
    click.echo(f"{status} The API is described at {metrics}/docs.")
    # A token opens the board for an hour: it belongs on a screen, not in a log.
    fragment = ""
    if sys.stdout.isatty() and settings.secrets.can_sign:
        fragment = f"#token={sign_token(settings, 'metrics:read')}"
    click.echo(f"The goals of the whole party: {metrics}/{fragment}")
    if settings.embedded:
        click.echo(f"Open Samtal: {pages}")


def _keep_serving(process: Process, settings: Config) -> None:
    try:
        status = process.wait()
    except Stopped:
        return
    log = settings.home / LOG_FILE
    raise click.ClickException(f"The services stopped with status {status}. See {log}.")
