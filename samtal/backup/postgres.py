"""Copies PostgreSQL databases into a backup and out of it, with pg_dump and pg_restore."""

import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import IO, cast
from zipfile import ZipFile

import click
from psycopg2.extensions import make_dsn, parse_dsn
from sqlalchemy import Connection, text

from infra.config import Config
from infra.database.postgresql_engine import url_options
from samtal.installation.migrate import open_database
from services.metrics.rebuilds import shadow_database

TRANSACTION_TIMEOUT_SINCE = 17
"""From this major version, pg_restore sets `transaction_timeout`, which older servers refuse."""

DROP_STATEMENTS = text("""
SELECT format('DROP TABLE IF EXISTS %I CASCADE', tablename)
FROM pg_tables WHERE schemaname = current_schema()
UNION ALL
SELECT format('DROP FUNCTION %I CASCADE', proname)
FROM pg_proc WHERE pronamespace = current_schema()::regnamespace AND proname ~ '_is_append_only$'
""")
OTHER_CONNECTIONS = text("""
SELECT count(*) FROM pg_stat_activity
WHERE datname = current_database() AND application_name ~ '^samtal-' AND pid <> pg_backend_pid()
""")


def dump(settings: Config, snapshot: Connection, name: str, archive: ZipFile) -> str:
    """Dump a database, as `snapshot` sees it, into the archive. Returns the dump's file name."""
    snapshot_id = snapshot.scalar(text("SELECT pg_export_snapshot()"))
    # The ZIP archive compresses the dump, so pg_dump need not.
    options = ["--format=custom", "--compress=0", f"--snapshot={snapshot_id}"]
    options.append(f"--exclude-schema={shadow_database.PREFIX}*")
    with (
        _run("pg_dump", options, settings, name) as process,
        archive.open(f"{name}.dump", "w", force_zip64=True) as target,
    ):
        shutil.copyfileobj(cast("IO[bytes]", process.stdout), target)
    return f"{name}.dump"


def load(settings: Config, name: str, archive: ZipFile, member: str) -> None:
    options = ["--single-transaction", "--no-owner", "--no-privileges", "--no-comments"]
    with (
        _run("pg_restore", options, settings, name) as process,
        archive.open(member) as source,
        # If pg_restore ends early, its own message says why.
        suppress(BrokenPipeError),
        cast("IO[bytes]", process.stdin) as target,
    ):
        shutil.copyfileobj(source, target)


def clear(settings: Config, name: str) -> None:
    """Drop everything that the migrations create."""
    with open_database(settings, name) as database, database.transaction() as session:
        for statement in session.scalars(DROP_STATEMENTS).all():
            session.execute(text(statement))


def is_in_use(settings: Config, name: str) -> bool:
    """Whether another Samtal process is connected to the database."""
    with open_database(settings, name) as database, database.read_only() as session:
        return bool(session.scalar(OTHER_CONNECTIONS))


def check_can_restore(settings: Config) -> None:
    """Raise ClickException if pg_restore is missing, or too new for the server."""
    check_installed("pg_restore")
    version = subprocess.check_output(["pg_restore", "--version"], text=True)  # noqa: S607
    client = int(re.findall(r"\d+", version)[0])
    with open_database(settings, "membership") as database, database.read_only() as session:
        server = int(session.execute(text("SHOW server_version_num")).scalar_one()) // 10_000
    if server < TRANSACTION_TIMEOUT_SINCE <= client:
        raise click.ClickException(
            f"pg_restore {client} cannot restore to PostgreSQL {server}, so nothing was changed. "
            f"Upgrade the server to version {TRANSACTION_TIMEOUT_SINCE} or later."
        )


def check_installed(program: str) -> None:
    if shutil.which(program) is None:
        raise click.ClickException(
            f"{program} is missing: install PostgreSQL's client programs, in the server's version."
        )


@contextmanager
def _run(
    program: str, options: list[str], settings: Config, name: str
) -> Iterator[subprocess.Popen[bytes]]:
    """Run a client program during the block. Raises ClickException if it fails."""
    check_installed(program)
    address = parse_dsn((settings.database_url or "").replace("{service}", name))
    address.pop("options", None)  # PgBouncer refuses this parameter.
    if role := url_options(settings.database(name)).get("role"):
        options = [*options, f"--role={role}"]
    # Other users of the machine can read a command line, but not an environment.
    password = {"PGPASSWORD": address.pop("password")} if "password" in address else {}
    with tempfile.TemporaryFile() as errors:
        with subprocess.Popen(  # noqa: S603
            [program, *options, "--no-password", f"--dbname={make_dsn(**address)}"],
            env={**os.environ, **password},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=errors,
        ) as process:
            try:
                yield process
                process.wait()
            except BaseException:
                # A failed restore clears the database next, and pg_restore must not commit later.
                process.kill()
                process.wait()
                raise
        if process.returncode:
            errors.seek(0)
            # Show only the first line, because later lines can quote a row with personal data.
            reason = errors.readline().decode(errors="replace").strip()
            if "version" in reason:
                reason += f": install {program} in the server's version"
            raise click.ClickException(f"{name}: {reason or f'{program} was killed'}.")
