"""Format 1's backup has further work in progress, of the kinds whose stored form has changed.

- Bo and then Cia were merged into Anna. Bo had paid two years ahead, and Anna then paid one.
- Eva moved from branch A to B, was recorded as having left before that, and rejoined in C.
- A weekly series of four meets in the library, except that its third date is at the school.
- One uploaded file had a protected person's row, and another was refused for mentioning protection.
- The party has its own English wording of Monday's mail.
"""

import signal
import subprocess
import sys
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import column, select, table

from infra.database import Database, migrate
from infra.database.needed_columns import read_columns
from services.campaign.activities.series_dates import id_of_repetition
from tests.conftest import System
from tests.infra.database.format_1 import create_format_1
from tests.infra.database.urls import database_url
from tests.membership.client import PURPOSE, Client
from tests.samtal.backup.formats.stored import Stored, copy_unmigrated, opened
from tests.samtal.backup.formats.tables import unpack
from tests.samtal.backup.formats.unfinished_work import discard_dead_letter
from tests.samtal.backup.installation import Installation, get
from tests.support.process import DATA_KEY, PROJECT
from tests.support.uploads import Uploader

pytestmark = pytest.mark.slow

STORED = Stored(1)
IDS = STORED.ids

# Kills itself when the migration is about to run a statement that contains this text.
KILLED_MIGRATION = """
import os, signal, sys
from sqlalchemy import event
from infra.database import Database, migrate

url, data_key, fatal_text = sys.argv[1:]
engine = Database(url, "membership").engine

@event.listens_for(engine, "before_cursor_execute")
def kill(_connection, _cursor, statement, *_):
    if fatal_text in statement:
        os.kill(os.getpid(), signal.SIGKILL)

migrate.upgrade(engine, "membership", [data_key])
"""


def write(system: System, service: str, method: str, path: str, body: Any) -> Any:
    response = system.call(method, service, path, body)
    assert response.ok, response.text
    return response.json()


def undo_merges(system: System) -> None:
    refused = system.call("POST", "membership", f"/members/{IDS['bo']}/merge/void", {})
    assert refused.json()["type"] == "later_merge_exists"
    for name in ("cia", "bo"):
        write(system, "membership", "POST", f"/members/{IDS[name]}/merge/void", {})
    membership = Client.of(system.running["membership"])
    members = [membership.get(f"/members/{IDS[name]}", None, PURPOSE) for name in ("anna", "bo")]
    years_ahead = [int(member["paid_until"][:4]) - STORED.at.year for member in members]
    assert years_ahead == [1, 2]


def undo_departure(system: System) -> None:
    path = f"/members/{IDS['eva']}"
    left_on = STORED.at.date() - timedelta(days=20)
    write(system, "membership", "POST", f"{path}/leave/void", {"left_on": str(left_on)})
    export = Client.of(system.running["membership"]).get(f"{path}/export", None, PURPOSE)
    assert [move["to_unit"] for move in export["transfers"]] == [IDS["b"], IDS["c"]]


def move_series(system: System) -> None:
    first = IDS["series"]
    write(system, "campaign", "PATCH", f"/activities/{first}/series", {"place": "Folkets hus"})
    later = [id_of_repetition(UUID(first), number) for number in (1, 2, 3)]
    dates = [get(system, "campaign", f"/activities/{date_id}") for date_id in later]
    assert [date["place"] for date in dates] == ["Folkets hus", "Skolan", "Folkets hus"]
    assert {date["capacity"] for date in dates} == {12}


def finish_imports(system: System) -> None:
    uploader = Uploader(system.running["membership"], system.token(unit=IDS["a"]))
    uploader.preview(IDS["screened_import"])
    counts = uploader.apply(IDS["screened_import"])["counts"]
    assert counts["created"] == 1
    assert counts["rejected"] == 1
    assert uploader.call("GET", f"/{IDS['refused_import']}")["problem"]["kind"] == "header"


def test_work_in_progress_can_be_finished(tmp_path: Path) -> None:
    samtal = Installation(tmp_path / "var", {})
    with opened(STORED, samtal, "restore", STORED.backup) as system:
        discard_dead_letter(system)
        for finish in (undo_merges, undo_departure, move_series, finish_imports):
            finish(system)
        templates = get(system, "mail", "/templates?language=en")["items"]
        [monday] = [template for template in templates if template["kind"] == IDS["template"]]
        assert monday["text"] == "Do these things: {{ to_dos }}"
        system.settle()
        samtal.samtal("verify")


def test_tests_create_the_same_tables_as_format_1_did(tmp_path: Path) -> None:
    unpack(STORED.backup, tmp_path)
    for file in tmp_path.glob("*.db"):
        with (
            closing(Database(f"sqlite:///{file}", file.stem)) as stored,
            closing(Database(f"sqlite:///{file}-created", file.stem)) as created,
            stored.engine.connect() as original,
            created.engine.begin() as copy,
        ):
            create_format_1(copy, file.stem)
            assert read_columns(copy) == read_columns(original)


def read_everything(database: Database) -> dict[tuple[str, str], list[str]]:
    with database.engine.connect() as connection:
        return {
            (name, field): sorted(
                repr(bytes(value) if isinstance(value, memoryview) else value)
                for value in connection.scalars(select(table(name, column(field))))
            )
            for name, field in read_columns(connection)
        }


@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_killed_migration_changes_nothing_and_can_be_repeated(
    kind: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    unpack(STORED.backup, tmp_path)
    url = database_url(kind, "membership", tmp_path, request)
    if kind == "postgresql":
        copy_unmigrated(tmp_path / "membership.db", url, "membership", 1)
    with closing(Database(url, "membership")) as database:
        before = read_everything(database)
        # After the old table is dropped, and when everything but the revision is written.
        for fatal_text in ("INSERT INTO merge_details", "UPDATE schema_version_service"):
            command = [sys.executable, "-c", KILLED_MIGRATION, url, DATA_KEY, fatal_text]
            assert subprocess.run(command, cwd=PROJECT, check=False).returncode == -signal.SIGKILL
            assert read_everything(database) == before
        migrate.upgrade(database.engine, "membership", [DATA_KEY])
        after = read_everything(database)
    assert after["merge_details", "id"] == before["merge_details", "id"]
    assert after["sign_in_change", "former"] == before["address_change", "former"]
    assert after["member", "personal"] == before["member", "personal"]
