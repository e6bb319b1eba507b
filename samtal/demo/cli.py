import sys
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module

import click

from infra import config
from infra.config import SERVICES, Config
from samtal import preflight
from samtal.client import Client, Refused, sign_token
from samtal.demo import separation
from samtal.demo.organisation import PARTY_NAME
from samtal.demo.plan import DEFAULT_SCALE, DEFAULT_SEED
from samtal.demo.server_process import LOG_FILE, Process, Stopped, serving, wait_until_ready
from samtal.terminal import progress

SCOPES = (
    *("membership:read", "membership:write", "campaign:write", "training:read", "training:write"),
    *("membership:appoint", "membership:personal", "membership:union"),
    *("access:invite", "access:settings"),
    *("campaign:read", "metrics:read", "metrics:targets", "events:read", "mail:send"),
)
INTERRUPTED = 130
UNAUTHORIZED = 401
NOT_FOUND = 404


@click.command("demo")
@click.option(
    "--scale",
    type=click.FloatRange(0.0005, 1.0),
    help="Share of the programme's real figures. One branch has its real size, and shrinks only "
    f"below the default. [default: {DEFAULT_SCALE}, or the first run's]",
)
@click.option(
    "--seed",
    type=click.IntRange(0),
    help=f"The same seed plays the same facts. [default: {DEFAULT_SEED}, or the first run's]",
)
@click.option("--exit", "exits", is_flag=True, help="Stop after showing the goal board.")
def command(scale: float | None, seed: int | None, exits: bool) -> None:
    """Load demo data for last year and this year to date, through the HTTP APIs.

    If no services are running, the demo starts them and keeps them running. Running the demo again
    adds only new data.

    After loading, the demo checks the party's goal board against the data. With --exit, the check
    covers every unit and runs even if no data was added. The exit status is 1 if a number differs.

    The demo works only in embedded mode, and refuses a folder that contains real data.
    """
    settings = config.load()
    separation.check_embedded(settings)
    client = Client(settings, SCOPES)
    try:
        with _services(settings, client) as process:
            # This import is slow, so run it while the services are starting.
            run = import_module("samtal.demo.run")
            if process is not None:
                _wait_for_services(process, client, settings)
            separation.check_no_real_data(settings, client)
            is_right = run.play(settings.home, client, scale, seed, every_unit=exits)
            if not exits:
                _print_address(settings, is_new=process is not None)
                if process is not None:
                    _keep_serving(process, settings)
                    return
    except Stopped:
        sys.exit(INTERRUPTED)
    sys.exit(0 if is_right else 1)


@contextmanager
def _services(settings: Config, client: Client) -> Iterator[Process | None]:
    """Start the services and yield their process. Yield None if they are already running."""
    if client.is_up("membership"):
        _check_installation(client)
        yield None
        return
    preflight.check(settings, SERVICES)
    with serving(settings, SAMTAL_MAIL_FROM=f"{PARTY_NAME} <hej@party.example>") as process:
        try:
            yield process
        except click.ClickException:
            # Check for a full disk, which the services report only as an unavailable database.
            preflight.check_home(settings)
            raise


def _wait_for_services(process: Process, client: Client, settings: Config) -> None:
    with progress() as bars:
        task = bars.add_task("Starting the services", total=None)
        wait_until_ready(process, client, settings.home / LOG_FILE)
        bars.update(task, total=1, completed=1)


def _check_installation(client: Client) -> None:
    try:
        client.get_once("membership", "/vocabulary")
    except Refused as refusal:
        if refusal.is_from_samtal and refusal.status not in (UNAUTHORIZED, NOT_FOUND):
            raise
        other = "Another program"
        if refusal.is_from_samtal and refusal.status == UNAUTHORIZED:
            other = "Another installation of Samtal"
        raise click.ClickException(
            f"{other} answers at {client.address('membership')}. Stop it, or set "
            "SAMTAL_MEMBERSHIP_ADDRESS and those of the other services to free addresses, such as "
            "127.0.0.1:9001."
        ) from refusal


def _print_address(settings: Config, *, is_new: bool) -> None:
    # In embedded mode, all services share the address of the web pages.
    pages = settings.site
    status = "Serving until Ctrl-C." if is_new else "Samtal was running already, and still is."
    click.echo(f"{status} The API is described at {pages}/metrics/docs.")
    # The token opens the goal board for an hour. Print it only to a terminal, so that it stays out
    # of logs.
    fragment = ""
    if sys.stdout.isatty() and settings.secrets.can_sign:
        fragment = f"#token={sign_token(settings, 'metrics:read')}"
    click.echo(f"The goals of the whole party: {pages}/goals{fragment}")
    click.echo(f"Open Samtal: {pages}")


def _keep_serving(process: Process, settings: Config) -> None:
    try:
        status = process.wait()
    except Stopped:
        return
    log = settings.home / LOG_FILE
    raise click.ClickException(f"The services stopped with status {status}. See {log}.")
