"""A PostgreSQL server for the tests."""

import os
import shlex
import shutil
import signal
import subprocess
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from tests.servers.images import command_in, ids_of, image_of
from tests.servers.process import (
    LOCALHOST,
    Process,
    ServerFailed,
    as_user,
    clean_env,
    folder_for,
    free_ports,
    wait_until,
)

SUPERUSER = "samtal"
# Keep fsync on, as in production, because tests kill the server and check which commits survived.
SETTINGS = {
    "listen_addresses": LOCALHOST,
    "fsync": "on",
    "synchronous_commit": "on",
    "max_connections": 200,
    "shared_buffers": "32MB",
    # Keep shared memory in files in the data folder. A killed server would otherwise leak system
    # shared memory.
    "dynamic_shared_memory_type": "mmap",
    # Disable Unix sockets: their paths must be under 108 characters, which a temporary folder can
    # exceed.
    "unix_socket_directories": "",
    "timezone": "UTC",
    "log_checkpoints": "off",
}


USER = "postgres"
"""The system user that runs PostgreSQL, which refuses to run as root."""


def command(name: str) -> list[str]:
    """The command that runs one of PostgreSQL's programs."""
    image = image_of("postgres")
    # These clients speak to any version, and the system's start much sooner than the image's.
    if not image or name in ("psql", "pg_isready"):
        return [program(name)]
    return command_in(image, USER, name)


def install_clients(folder: Path) -> None:
    """Put `pg_dump` and `pg_restore` in the server's version into the folder."""
    for name in ("pg_dump", "pg_restore"):
        (folder / name).write_text(f'#!/bin/sh\nexec {shlex.join(command(name))} "$@"\n')
        (folder / name).chmod(0o755)


def program(name: str) -> str:
    """Return the full path of a PostgreSQL program.

    Debian installs these programs outside PATH, in one folder per version.
    """
    versions = Path("/usr/lib/postgresql").glob(f"*/bin/{name}")
    newest = max(versions, key=lambda path: float(path.parts[-3]), default=shutil.which(name))
    if newest is None:
        raise ServerFailed(f"{name} is not installed: run scripts/servers-install")
    return str(newest)


class PostgresServer(Process):
    """A PostgreSQL server with one superuser, who needs no password."""

    def __init__(self, folder: Path, settings: Mapping[str, str]) -> None:
        [self.port] = free_ports(1)
        # When running from an image, the command switches user by itself.
        self._as = USER if os.getuid() == 0 and not image_of("postgres") else None
        every = SETTINGS | settings | {"port": self.port}
        options = [part for name, value in every.items() for part in ("-c", f"{name}={value}")]
        super().__init__(
            "postgres",
            [*command("postgres"), "-D", str(folder / "data"), *options],
            folder,
            self._is_ready,
            env=clean_env(),
            gently=signal.SIGINT,  # Fast shutdown: aborts transactions, then exits cleanly.
            discard=signal.SIGQUIT,  # Immediate shutdown: frees shared memory, no checkpoint.
            user=self._as,
        )

    @property
    def url_template(self) -> str:
        """The value for SAMTAL_DATABASE_URL."""
        return f"postgresql://{SUPERUSER}@{LOCALHOST}:{self.port}/{{service}}"

    def url(self, database: str) -> str:
        return self.url_template.format(service=database)

    def initialise(self) -> None:
        """Create the empty data folder. Call it once, before the first start."""
        self._own(self._folder)
        options = ["--auth=trust", "--encoding=UTF8", "--locale=C.UTF-8", "--no-sync"]
        self._run("initdb", "-D", str(self._folder / "data"), "-U", SUPERUSER, *options)

    def create_databases(self, names: Iterable[str]) -> None:
        self.execute(*(f'CREATE DATABASE "{name}"' for name in names))

    def execute(self, *statements: str, database: str = "postgres") -> str:
        """Run each statement in its own transaction, and return psql's plain output."""
        commands = [part for statement in statements for part in ("-c", statement)]
        return self._run("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", self.url(database), *commands)

    def back_up(self, folder: Path) -> None:
        """Copy the running server's data to `folder`, for starting a second server."""
        where = ["-h", LOCALHOST, "-p", str(self.port), "-U", SUPERUSER]
        self._run(
            "pg_basebackup", *where, "-D", str(folder / "data"), "--checkpoint=fast", "--no-sync"
        )

    def stop_and_copy(self, target: Path) -> None:
        """Shut down gracefully, and copy the data folder. Pass the copy to `postgres` as `data`."""
        self.stop()
        subprocess.run(["cp", "--archive", self._folder / "data", target], check=True)

    def initialise_from(self, data: Path) -> None:
        """Like `initialise`, but with a copy of a stopped server's data folder."""
        self._own(self._folder)
        subprocess.run(["cp", "--archive", data, self._folder / "data"], check=True)

    def restart(self) -> None:
        """Shut down gracefully, and start again on the same port."""
        self.stop()
        self.start()

    @contextmanager
    def failover(self) -> Iterator[None]:
        """Fail over at the end of the block, to a standby that lacks what was written in it.

        The server crashes. The standby takes over its port, and is read-only until it is promoted.
        """
        with folder_for("standby", None) as standby:
            self._copy_for_standby(standby)
            yield
            self.discard()
            shutil.rmtree(self._folder / "data")
            # Unlike `shutil.move`, this keeps the owner when it moves to another file system.
            subprocess.run(["mv", standby / "data", self._folder], check=True)
        self.start()
        self.promote()

    @contextmanager
    def restored_from_dump(self, database: str) -> Iterator[None]:
        """Dump one database, and replace it with that dump at the end of the block."""
        file = str(self._folder / f"{database}.dump")
        self._run("pg_dump", "--format=custom", "--file", file, self.url(database))
        yield
        self.execute(f'DROP DATABASE "{database}" WITH (FORCE)')
        self.create_databases([database])
        self._run("pg_restore", "--dbname", self.url(database), file)

    @contextmanager
    def copied_back(self) -> Iterator[None]:
        """Copy the stopped server's files, and put them back at the end of the block."""
        data = self._folder / "data"
        copy = self._folder / "copy"
        self.stop_and_copy(copy)
        self.start()
        yield
        self.stop()
        shutil.rmtree(data)
        copy.rename(data)
        self.start()

    @contextmanager
    def synchronous_standby(self) -> Iterator["PostgresServer"]:
        """Run a second server, which must have stored every commit before this one confirms it."""
        with folder_for("standby", None) as folder:
            self._copy_for_standby(folder)
            standby = PostgresServer(folder, {"primary_conninfo": self.url("postgres")})
            standby.start()
            try:
                self.execute(
                    "ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()"
                )
                wait_until(
                    lambda: self.execute("SELECT sync_state FROM pg_stat_replication") == "sync"
                )
                yield standby
            finally:
                standby.discard()

    def promote(self) -> None:
        if self.execute("SELECT pg_promote()") != "t":
            raise ServerFailed("the standby was not promoted")

    def _copy_for_standby(self, folder: Path) -> None:
        self._own(folder)
        self.back_up(folder)
        (folder / "data/standby.signal").touch()
        self._own(folder / "data/standby.signal")

    def _own(self, path: Path) -> None:
        if image := image_of("postgres"):
            os.chown(path, *ids_of(image, USER))
        elif self._as:
            shutil.chown(path, self._as, self._as)

    def _is_ready(self) -> bool:
        probe = [*command("pg_isready"), "-q", "-h", LOCALHOST, "-p", str(self.port)]
        return subprocess.run(probe, env=clean_env(), check=False).returncode == 0

    def _run(self, name: str, *arguments: str) -> str:
        result: subprocess.CompletedProcess[str] = subprocess.run(
            [*command(name), *arguments],
            cwd=self._folder,
            env=clean_env(),
            capture_output=True,
            text=True,
            check=False,
            **as_user(self._as),
        )
        if result.returncode:
            raise ServerFailed(f"{name}: {result.stderr}")
        return result.stdout.strip()


@contextmanager
def postgres(
    folder: Path | None = None, settings: Mapping[str, str] | None = None, data: Path | None = None
) -> Iterator[PostgresServer]:
    """Run a PostgreSQL server in the given folder, or in a temporary folder.

    The given settings override the defaults in SETTINGS. The server starts empty, or with a copy of
    the data folder `data`.

    When tests run as root, the server runs as the postgres user. That user cannot access pytest's
    temporary folders, so do not pass one.
    """
    with folder_for("postgres", folder) as place:
        server = PostgresServer(place, settings or {})
        if data:
            server.initialise_from(data)
        else:
            server.initialise()
        server.start()
        try:
            yield server
        finally:
            server.discard()
