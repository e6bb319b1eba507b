"""`samtal affected-people`: lists whom to notify after an officer or a connection was misused."""

from datetime import date, datetime
from pathlib import Path

import click

from infra import config
from infra.core.chunks import in_chunks
from infra.formats import csv, xlsx
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.security.encryption import Cipher
from samtal.client import CALLER
from samtal.installation.migrate import open_database
from services.membership.member_details.access_log import log_access
from services.membership.member_details.index_keys import Vaults
from services.membership.privacy import affected_people as affected

PURPOSE = "Finding whom to notify after a data breach"
DAY = click.DateTime(["%Y-%m-%d"])


@click.command("affected-people")
@click.argument("reader")
@click.argument("path", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--from", "start", type=DAY, help="The first day. The default is the whole log.")
@click.option("--until", "end", type=DAY, help="The last day. The default is today.")
def command(reader: str, path: Path, start: datetime | None, end: datetime | None) -> None:
    """Write the people whose data READER read or exported to PATH, a new .xlsx or .csv file.

    READER is an officer's name or e-mail address, or the name of a connection, even a revoked one.
    Each row has a person's contact details, and says when and how the data was read. Running this
    command is itself recorded in each listed person's access log.
    """
    first_day = start.date() if start else date(2000, 1, 1)
    last_day = end.date() if end else clock.today()
    if first_day > last_day:
        raise click.BadParameter("use a day that is not after the last day.", param_hint="--from")
    if path.suffix not in (".xlsx", ".csv") or path.exists():
        raise click.BadParameter("name a new file that ends in .xlsx or .csv.", param_hint="PATH")
    settings = config.load(decrypts=True)
    with open_database(settings, "membership") as database:
        with database.read_only() as session:
            vault = Vaults(Cipher(settings.secrets.data_keys)).open_in(session)
            # This comes first, because a restore may have removed every trace of the reader.
            for gap in affected.find_gaps(session, first_day, last_day):
                _warn_of_gap(*gap)
            chosen = _choose(affected.find_readers(session, vault, reader))
        with database.read_only() as session:
            readings = affected.find_readings(session, chosen, first_day, last_day)
            people = affected.describe_people(session, vault, readings)
        for ids in in_chunks(people, affected.CHUNK_SIZE):
            with database.transaction() as session:
                log_access(session, who=CALLER, members=ids, purpose=PURPOSE, what="export")
    _write(path, [list(affected.COLUMNS), *people.values()])
    click.echo(f"People listed in {path}: {len(people)}. Delete the file after notifying them.")
    if erased := len(readings) - len(people):
        click.echo(f"Records that were read, but have since been erased: {erased}.")
    if first_day < (oldest := clock.today() - RETENTION.access_log):
        click.echo(f"Readings before {oldest} may have been deleted from the access log.")


def _warn_of_gap(start: datetime | None, end: datetime) -> None:
    since = f"{clock.rfc3339(start)[:19]}Z" if start else "the time of its backup"
    click.echo(
        f"A restore has removed the readings from {since} to {clock.rfc3339(end)[:19]}Z, so people "
        "may be missing. See docs/operating/runbook.md#readings-that-a-restore-removed"
    )


def _choose(readers: dict[str, affected.Reader]) -> affected.Reader:
    if not readers:
        raise click.ClickException(
            "Nobody in the access log matches READER. Either they have read nothing, or the name "
            "is spelled differently: try the e-mail address, or see samtal connection list."
        )
    if len(readers) > 1:
        lines = [
            f"  {member_id}  {', '.join(sorted(reader.roles)) or 'no role'}"
            for member_id, reader in readers.items()
        ]
        advice = "Several people match READER. Give the e-mail address, or copy one of these ids:"
        raise click.ClickException("\n".join([advice, *lines]))
    return next(iter(readers.values()))


def _write(path: Path, rows: list[list[object]]) -> None:
    """Write a file that only its owner can read."""
    content = xlsx.workbook(rows) if path.suffix == ".xlsx" else csv.lines(rows)
    try:
        path.touch(mode=0o600, exist_ok=False)
        path.write_bytes(content)
    except OSError as error:
        raise click.ClickException(
            f"{path} cannot be written ({error.strerror}): choose another file."
        ) from error
