"""The `samtal` command. Each subcommand has its own module."""

import gc
import logging
import sys
import warnings
from importlib import import_module
from logging.handlers import BufferingHandler

import click

from infra.core.errors import ConfigError

# eventlet is in maintenance mode. docs/contributing/decisions/0001 explains why we keep it.
warnings.filterwarnings("ignore", message="(?s).*Eventlet is deprecated")
# dnspython supports DSA, which Samtal does not use, and which cryptography 51 warns about.
warnings.filterwarnings("ignore", message="DSA is deprecated", module=r"dns\.")

COMMANDS = {
    "run": "Start the services.",
    "setup": "Appoint the first leader, and print their link.",
    "certificate": "Install or renew the certificate for https.",
    "demo": "Run a demo with two years of an invented party's data.",
    "migrate": "Upgrade the databases to the current schema.",
    "upgrade-steps": "Print the steps of an upgrade to a newer version.",
    "programme": "Check a programme, also against the stored data.",
    "connection": "Connect other systems, list them or revoke them.",
    "token": "Print a bearer token for a quick call.",
    "import": "Import members, conversations or completed courses.",
    "check-mail": "Send a test message.",
    "mailbox": "Print the newest messages of the local mailbox.",
    "goals": "Print the goals as a table.",
    "logs": "Find a request, a report or a unit in the logs.",
    "dead-letters": "List, retry or discard events that failed.",
    "wait": "Wait until all events are handled, as a test must.",
    "verify": "Compare the counters with the records.",
    "rebuild": "Rebuild the counters from the event feeds.",
    "backup": "Save all data in one file, while the services run.",
    "restore": "Restore a backup into a stopped installation.",
    "finish-restore": "Revoke sign-ins after restoring with other tools.",
    "acknowledge-loss": "Confirm that you have checked lost events.",
    "confirm-clock": "Confirm the date after a long stop.",
    "secrets": "Make the key file, and the secrets of each container.",
    "data-key": "Put the data key into a file outside the data folder.",
    "rotate-keys": "Encrypt stored personal data with the newest key.",
    "affected-people": "List whose data an officer or a connection has read.",
    "training": "Open training obligations for existing members.",
    "broker-definitions": "Print RabbitMQ users, permissions and exchanges.",
    "subscriber": "Give other systems a user on the broker.",
    "webhook": "Send events to other systems over HTTP.",
    "watch": "Check Samtal, back it up, and mail the operator.",
    "doctor": "Find problems, and say how to solve them.",
}
MODULES = {
    "acknowledge-loss": "feeds.acknowledge_loss",
    "affected-people": "party.affected_people",
    "backup": "backup.take",
    "broker-definitions": "broker.broker_definitions",
    "certificate": "keys.certificate",
    "check-mail": "mail.check_mail",
    "confirm-clock": "installation.confirm_clock",
    "connection": "integrations.connection",
    "data-key": "keys.data_key",
    "dead-letters": "dead_letters.cli",
    "demo": "demo.cli",
    "doctor": "doctor.cli",
    "finish-restore": "backup.finish_restore",
    "goals": "party.goals",
    "import": "importing.cli",
    "logs": "monitoring.logs",
    "mailbox": "mail.mailbox",
    "migrate": "installation.migrate",
    "programme": "party.programme",
    "rebuild": "feeds.rebuild",
    "restore": "backup.restore",
    "rotate-keys": "keys.rotate_keys",
    "run": "installation.run",
    "secrets": "keys.secrets",
    "setup": "installation.setup",
    "subscriber": "integrations.subscriber",
    "token": "integrations.token",
    "training": "party.open_obligations",
    "upgrade-steps": "installation.upgrade_steps",
    "verify": "monitoring.verify",
    "wait": "feeds.wait",
    "watch": "monitoring.watch",
    "webhook": "integrations.webhook",
}
"""The module in `samtal` that defines each command."""

SERVICE_COMMANDS = ("run", "migrate", "token", "secrets", "broker-definitions")
"""The commands that work with only one service installed. The others need all services."""


class Commands(click.Group):
    """Imports command modules lazily, because most commands do not need the service code."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(COMMANDS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in COMMANDS:
            return None
        # This import reads the programme, which may be faulty, and `programme` must work even then.
        if cmd_name not in (*SERVICE_COMMANDS, "programme"):
            import_module("samtal.installation.installed_services").require_all_services()
        module = import_module(f"samtal.{MODULES[cmd_name]}")
        command: click.Command = module.command
        return command

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        with formatter.section("Commands"):
            formatter.write_dl(list(COMMANDS.items()))


def _print_version(context: click.Context, _: click.Parameter, is_wanted: bool) -> None:
    if is_wanted:
        click.echo(import_module("infra.core.version").describe())
        context.exit()


@click.group(cls=Commands, context_settings={"show_default": True})
@click.option(
    "--version",
    is_flag=True,
    expose_value=False,
    callback=_print_version,
    help="Show the version and the format, and exit.",
)
def cli() -> None:
    """Samtal: members, conversations and training, counted towards goals."""


def main() -> None:
    # Run the garbage collector less often, since reference counting frees nearly everything. At the
    # default threshold, it took 14 % of startup time and 33 % of event counting time.
    gc.set_threshold(50_000, 20, 20)
    if sys.argv[1:2] == ["run"]:
        # Nearly all that the imports create lives forever. The runner enables collection again.
        gc.disable()
        # Libraries warn while they are imported. The log takes these records once it is set up.
        logging.captureWarnings(True)
        logging.getLogger().addHandler(BufferingHandler(capacity=1000))
        # Python 3.14 holds one lock of `threading` where eventlet cannot replace it. Nothing yields
        # under that lock, but eventlet would print an error at every start, bypassing our log.
        if logging.lastResort:
            logging.lastResort.addFilter(
                lambda record: not str(record.msg).startswith("1 RLock(s)")
            )
    try:
        if sys.argv[1:2] == ["run"]:
            # eventlet's monkey patch visits every object that exists, so it is quickest first.
            import_module("samtal.installation.runner")
        cli(prog_name="samtal")
    except ConfigError as error:
        click.echo(f"samtal: {error}", err=True)
        sys.exit(2)
