"""Opens the stored backup of a format."""

import json
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import datetime, timedelta
from pathlib import Path

from alembic import command

from infra.database import Database, migrate
from samtal.backup import move
from tests.conftest import System
from tests.infra.database.format_1 import create_format_1
from tests.samtal.backup.formats.clocks import clock_from
from tests.samtal.backup.formats.store import FOLDER
from tests.samtal.backup.installation import Installation


class Stored:
    """A format's backup, with what was recorded beside it. See `store.py`."""

    def __init__(self, number: int, folder: Path = FOLDER) -> None:
        self.number = number
        self.backup = folder / f"{number}.backup"
        lines = self.backup.with_suffix(".jsonl").read_text(encoding="utf-8").splitlines()
        self.about, *self.questions = map(json.loads, lines)
        self.at = datetime.fromisoformat(self.about["at"])
        self.ids = self.about["ids"]


@contextmanager
def opened(stored: Stored, samtal: Installation, *arguments: object) -> Iterator[System]:
    """Run a command and the services at the time of the backup, since answers depend on it."""
    with clock_from(stored.at + timedelta(minutes=1), samtal):
        samtal.samtal(*arguments)
        with samtal.running() as system:
            yield system


def copy_unmigrated(file: Path, url: str, service: str, number: int) -> None:
    with (
        closing(sqlite3.connect(file)) as source,
        closing(Database(url.replace("postgresql:", "postgresql+psycopg2:"), service)) as database,
        database.engine.begin() as target,
    ):
        for part in migrate.PARTS:
            version_table = migrate._version_table(part)
            [revision] = source.execute(f"SELECT * FROM {version_table}").fetchone()
            config = migrate._config(part, service)
            config.attributes.update(connection=target, version_table=version_table)
            command.upgrade(config, revision)
        if number == 1:  # The first migrations create the tables of format 2.
            create_format_1(target, service)
        move._copy_service(source, target)
