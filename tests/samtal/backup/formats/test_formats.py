"""This version opens the data of every format: as a backup, and as the databases of an upgrade.

Never replace a stored backup to make these tests pass. If a table has changed, add a migration. If
an answer has changed on purpose, list it in `changed_answers.py`.
"""

from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from infra.config import SERVICES
from infra.database import Database
from samtal.installation.run import service_class
from tests.conftest import System
from tests.infra.database.schemas import differences
from tests.samtal.backup.formats import answers, comparison, unfinished_work
from tests.samtal.backup.formats.store import FOLDER, store
from tests.samtal.backup.formats.stored import Stored, copy_unmigrated, opened
from tests.samtal.backup.formats.tables import empty_lasting_tables, unpack
from tests.samtal.backup.installation import Installation, get
from tests.support.process import PROJECT

FORMATS = sorted(int(record.stem) for record in PROJECT.glob("docs/releases/[0-9]*.txt"))
STORED = sorted(int(backup.stem) for backup in FOLDER.glob("*.backup"))
every_format = pytest.mark.parametrize("number", STORED)


def check_answers(stored: Stored, system: System) -> None:
    with closing(answers.api_of(system, stored.about["officer"])) as api:
        # A route may be removed. `scripts/release` guards the stable ones.
        routes = set(map(str, api.operations))
        found = [
            difference
            for question in stored.questions
            if question["operation"] in routes
            for difference in comparison.differences(
                question, answers.ask(api, question, stored.at), stored.number
            )
        ]
        if found:
            pytest.fail("\n".join(line[:300] for line in found), pytrace=False)
        assert answers.feed_digests(api, stored.about["heads"]) == stored.about["digests"]


def check_whole(stored: Stored, samtal: Installation, system: System) -> None:
    """The answers are the same, and the work that was begun can be finished."""
    unfinished_work.discard_dead_letter(system)
    system.settle()
    check_answers(stored, system)
    unfinished_work.finish_merge(system, stored.ids)
    unfinished_work.finish_import(system, stored.ids)
    unfinished_work.finish_consultation(system, stored.ids)
    system.settle()
    samtal.samtal("verify")
    unfinished_work.finish_scheduled_mail(system, stored.ids)


def check_restore(stored: Stored, samtal: Installation) -> None:
    with opened(stored, samtal, "restore", stored.backup) as system:
        check_whole(stored, samtal, system)
        # A restore drops the queue on purpose, since its mail may have left after the backup.
        assert not unfinished_work.has_received(system, unfinished_work.QUEUED_TEXT)


def check_upgrade(stored: Stored, samtal: Installation) -> None:
    with opened(stored, samtal, "migrate") as system:
        check_whole(stored, samtal, system)
        assert unfinished_work.has_received(system, unfinished_work.QUEUED_TEXT)


def test_every_recorded_format_has_a_backup() -> None:
    assert STORED == FORMATS, "Record a format with: make record-format"


@every_format
def test_backup_has_rows_in_every_lasting_table(number: int, tmp_path: Path) -> None:
    assert empty_lasting_tables(Stored(number).backup, tmp_path) == set()


@every_format
def test_restore_on_sqlite(number: int, tmp_path: Path) -> None:
    check_restore(Stored(number), Installation(tmp_path / "var", {}))


@pytest.mark.parametrize(
    "number", [n if n == 2 else pytest.param(n, marks=pytest.mark.extended) for n in STORED]
)
def test_restore_on_postgresql(number: int, real_installation: Installation) -> None:
    check_restore(Stored(number), real_installation)


@every_format
def test_upgrade_on_sqlite(number: int, tmp_path: Path) -> None:
    samtal = Installation(tmp_path / "var", {})
    unpack(Stored(number).backup, samtal.home)
    check_upgrade(Stored(number), samtal)
    for service in SERVICES:
        service_class(service)  # Importing a service declares its tables.
        with closing(Database(f"sqlite:///{samtal.home}/{service}.db", service)) as database:
            assert differences(database) == [], f"{service} needs a new migration."


@pytest.mark.extended
@every_format
def test_upgrade_on_postgresql(
    number: int, real_installation: Installation, tmp_path: Path
) -> None:
    """A restore migrates the SQLite files first, so only this runs PostgreSQL's SQL on old rows."""
    unpack(Stored(number).backup, tmp_path / "unpacked")
    for service in SERVICES:
        url = real_installation.env["SAMTAL_DATABASE_URL"].format(service=service)
        copy_unmigrated(tmp_path / "unpacked" / f"{service}.db", url, service, number)
    check_upgrade(Stored(number), real_installation)


@every_format
def test_stored_events_rebuild_the_same_goals(number: int, tmp_path: Path) -> None:
    def read_values() -> dict[str, Any]:
        goals = get(system, "metrics", "/goals?unit=SE")["goals"]
        return {goal["key"]: goal["value"] for goal in goals}

    samtal = Installation(tmp_path / "var", {})
    unpack(Stored(number).backup, samtal.home)
    with opened(Stored(number), samtal, "migrate") as system:
        before = read_values()
        samtal.samtal("rebuild")
        assert read_values() == before


@pytest.mark.extended
def test_this_version_can_be_stored_as_the_next_format(tmp_path: Path) -> None:
    number = FORMATS[-1] + 1
    store(tmp_path / f"{number}.backup", tmp_path / "filled" / "var")
    stored = Stored(number, tmp_path)
    empty = empty_lasting_tables(stored.backup, tmp_path / "unpacked")
    assert empty == set(), "Give each table rows in filling.py, or list it in tables.py."
    check_restore(stored, Installation(tmp_path / "var", {}))
