"""The command `samtal demo`, which starts the services if necessary and fills them with data."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module

import click

from infra import config
from infra.config import DEMO_CALLER, SERVICES, Config
from infra.localisation import clock
from infra.programme.tree import ROOT
from samtal.client import Client, Refused
from samtal.demo import separation, state
from samtal.demo.server_process import LOG_FILE, Process, Stopped, serving, wait_until_ready
from samtal.demo.state import DEFAULT_SCALE, DEFAULT_SEED, PARTY_NAME
from samtal.installation import preflight
from samtal.installation.confirm_clock import confirm_clock

SCOPES = (
    "membership:read", "membership:write", "campaign:write", "training:read", "training:write",
    "membership:appoint", "membership:personal", "membership:union",
    "access:invite", "access:settings",
    "campaign:read", "metrics:read", "metrics:targets", "events:read", "mail:send",
)  # fmt: skip
INTERRUPTED = 130
UNAUTHORIZED = 401
NOT_FOUND = 404

WHAT_TO_TRY = """
What to try:
  Use the application:           {site}
  Watch an event being counted:  {site}/demo/events
  Read the API reference:        {site}/campaign/docs"""


@click.command("demo")
@click.option(
    "--scale",
    type=click.FloatRange(0.0005, 1.0),
    help="Share of the programme's real figures. A smaller party has fewer branches. "
    f"[default: {DEFAULT_SCALE}, or the first run's]",
)
@click.option(
    "--seed",
    type=click.IntRange(0),
    help=f"The same seed gives the same data. [default: {DEFAULT_SEED}, or the first run's]",
)
@click.option("--exit", "exits", is_flag=True, help="Stop when the demo is complete.")
def command(scale: float | None, seed: int | None, exits: bool) -> None:
    """Fill Samtal with an invented party's data for last year and this year.

    If no services are running, the demo starts them and keeps them running. Running the demo again
    adds only the new days.

    Afterwards, the demo checks the numbers on the party's goal board against the data that it sent.
    With --exit, the check covers every unit and runs even if no data was added. The exit status is
    1 if a number differs, or if a request was refused. The check leaves out the units in which
    visitors have changed something.

    The demo supports only the Swedish programme. It refuses a folder that contains real data, and
    all PostgreSQL databases except those that scripts/compose-demo creates.
    """
    separation.check_programme()
    settings = config.load()
    separation.check_databases(settings)
    client = Client(settings, SCOPES, DEMO_CALLER)
    try:
        with _services(settings, client, scale, seed) as process:
            if process is not None:
                click.echo("Starting the services ...")
                # This import is slow, so run it while the services are starting.
                import_module("samtal.demo.run")
                wait_until_ready(process, client, settings.home / LOG_FILE)
            separation.check_no_real_data(settings, client)
            if process is not None:
                confirm_clock(settings)  # Invented data is safe, however long the demo was stopped.
            is_right = _fill(client, scale, seed, is_unattended=exits)
            if process is not None and not exits:
                _keep_serving(process, settings)
                return
    except Stopped:
        sys.exit(INTERRUPTED)
    sys.exit(0 if is_right else 1)


def _fill(client: Client, scale: float | None, seed: int | None, *, is_unattended: bool) -> bool:
    """Send the demo's data. Return whether all requests succeeded and the statistics match it.

    An unattended run (`--exit`) serves as a test. It always checks every unit, and prints no tips.
    """
    settings = client.settings
    today = clock.today()
    is_right = True
    empty = not client.get("membership", "/members", unit=ROOT, limit=1)["items"]
    saved_state = state.begin(settings.home, scale, seed, today, empty=empty)
    if is_unattended or not saved_state.is_filled:
        if not is_unattended:
            click.echo(f"Open Samtal: {settings.site}")
            click.echo("You can look around while the demo is filled, which can take some minutes.")
        # If the clock has been set back, the check must still expect the days that were sent.
        last_day = max(today, saved_state.filled_until or today)
        run = import_module("samtal.demo.run")
        is_right = run.fill(client, saved_state, last_day, every_unit=is_unattended)
    click.echo(
        "The demo is complete." if is_right else "The demo is filled, with the faults above."
    )
    if not is_unattended:
        click.echo(WHAT_TO_TRY.format(site=settings.site))
    return is_right


@contextmanager
def _services(
    settings: Config, client: Client, scale: float | None, seed: int | None
) -> Iterator[Process | None]:
    """Start the services and yield their process. Yield None if they are already running."""
    if not settings.embedded or client.is_up("membership"):
        _check_installation(client)
        yield None
        return
    preflight.check(settings, SERVICES)
    if not any(settings.home.glob("*.db")):
        # A new folder has no real data. Mark it as a demo before the services start, because they
        # then skip waiting for the disk, which makes the filling faster.
        state.begin(settings.home, scale, seed, clock.today(), empty=True)
    with serving(settings, SAMTAL_MAIL_FROM=f"{PARTY_NAME} <hej@party.example>") as process:
        try:
            yield process
        except click.ClickException:
            # Check for a full disk, which the services report only as an unavailable database.
            preflight.check_home(settings)
            raise


def _check_installation(client: Client) -> None:
    """Explain the problem if what answers at membership's address is not this installation."""
    try:
        client.get("membership", "/vocabulary")
    except Refused as refusal:
        if not refusal.is_from_samtal or refusal.status == NOT_FOUND:
            other = "Another program"
        elif refusal.status == UNAUTHORIZED:  # It does not accept this installation's key.
            other = "Another installation of Samtal"
        else:
            raise
        raise click.ClickException(
            f"{other} answers at {client.address('membership')}. Stop it, or set "
            "SAMTAL_MEMBERSHIP_ADDRESS and those of the other services to free addresses, such as "
            "127.0.0.1:9001."
        ) from refusal


def _keep_serving(process: Process, settings: Config) -> None:
    try:
        status = process.wait()
    except Stopped:
        return
    log = settings.home / LOG_FILE
    raise click.ClickException(f"The services stopped with status {status}. See {log}.")
