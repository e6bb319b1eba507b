"""End-to-end tests of the `samtal` commands that have no test module of their own."""

import csv
import re
import sqlite3
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace
from uuid import uuid4

import click
import pytest

from infra.config import SERVICES
from samtal.main import COMMANDS, cli
from samtal.party.goals import format_number, format_result
from tests.samtal import in_process
from tests.samtal.in_process import operate
from tests.support import process
from tests.support.databases import copy_empty_file
from tests.support.process import ServiceProcess, eventually


def conversations(folder: Path, *rows: str) -> str:
    path = folder / "conversations.csv"
    text = "\n".join(["id;unit;arena;held_on;count;topics", *rows])
    path.write_text(text, encoding="cp1252")
    return str(path)


def count(running: ServiceProcess, unit: str, goal: str = "conversations") -> int:
    board = running.call("GET", "metrics", f"/goals/{goal}?unit={unit}&year=2026").json()
    return int(board["value"])


@pytest.mark.slow
def test_help_lists_all_commands_without_importing_them(tmp_path: Path) -> None:
    result = subprocess.run(
        [sys.executable, "-X", "importtime", "-m", "samtal", "--help"],
        env=process.environment(tmp_path, {}, {}),
        cwd=process.PROJECT,
        capture_output=True,
        text=True,
        check=True,
    )
    for name, sentence in COMMANDS.items():
        assert re.search(rf"^  {name} +{sentence}$", result.stdout, re.MULTILINE), name
        assert cli.get_command(click.Context(cli), name)
    assert "samtal.main" in result.stderr
    assert "samtal.doctor" not in result.stderr


def test_conversation_import_is_idempotent(
    running: ServiceProcess, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("samtal.importing.importer.BATCH_SIZE", 10)
    rows = [f"{uuid4()};0114;door;2026-03-0{n % 9 + 1};2;vård|skola" for n in range(15)]
    rows[7] = f"{uuid4()};0114;door;2026-02-30;2;"
    rows[12] = "=1;0114;door;2026-03-01;two;"
    file = conversations(tmp_path, *rows)
    rejects = tmp_path / "rejects.csv"
    for summary in ("13 created, 0 exists", "0 created, 13 exists"):
        arguments = ("import", "conversations", file, "--rejects", str(rejects))
        result = operate(running, *arguments, ok=False)
        assert f"{summary}, 2 rejected" in result.stdout
        with rejects.open(encoding="utf-8-sig", newline="") as rejects_csv:
            parsed = list(csv.DictReader(rejects_csv))
        assert [row["id"] for row in parsed] == [rows[7].split(";")[0], "'=1"]
        assert parsed[0]["problem"] == "held_on: There is no such day."
        assert parsed[1]["problem"] == "count: Not a whole number."
    eventually(lambda: count(running, "0114") == 26, "all are counted, once")


def test_rejected_rows_cannot_be_written_over_input_file(
    running: ServiceProcess, tmp_path: Path
) -> None:
    file = conversations(tmp_path, f"{uuid4()};0115;door;2026-03-01;2;")
    before = Path(file).read_bytes()
    result = operate(running, "import", "conversations", file, "--rejects", file, ok=False)
    assert "would overwrite" in result.stderr
    assert Path(file).read_bytes() == before


def test_unknown_column_is_named_and_left_out(running: ServiceProcess, tmp_path: Path) -> None:
    path = tmp_path / "conversations.csv"
    path.write_text(f"id,unit,arena,held_on,name\n{uuid4()},0115,door,2026-03-01,Åsa\n")
    result = operate(running, "import", "conversations", str(path))
    assert "Columns without a field are not imported: “name”." in result.stdout
    assert "1 created" in result.stdout


def test_members_without_id_are_matched_by_personal_number(
    running: ServiceProcess, tmp_path: Path
) -> None:
    path = tmp_path / "members.csv"
    path.write_text(
        "unit,joined_on,source,name,personal_number,union.organisation,union.official,"
        "union.consent_at\n"
        '0117,2026-01-02,digital,"Åsa\nÖberg",19800101-1231,Kommunal,ja,2026-01-01T10:00:00Z\n'
        "0117,2026-01-03,digital,Bo Ek,19810101-1230,,,\n"
    )
    assert "2 created" in operate(running, "import", "members", str(path)).stdout
    assert "2 unchanged" in operate(running, "import", "members", str(path)).stdout
    eventually(lambda: count(running, "0117", "members_total") == 2, "both are counted")
    events = running.call("GET", "membership", "/events?limit=5000").text
    assert "19800101" not in events


def test_incomplete_share_is_not_printed_as_100_percent() -> None:
    assert format_number(0.9996, "share") == "99.9%"
    assert format_number(1, "share") == "100.0%"


@pytest.mark.parametrize(
    ("goal", "text"),
    [
        ({"kind": "flow", "value": 12_000, "target": None}, "12,000"),
        ({"kind": "flow", "value": 23, "target": 28}, "23 of 28"),
        ({"kind": "ceiling", "value": 2, "target": 7}, "2 of at most 7"),
        ({"kind": "share", "value": 0.935, "target": 1}, "93.5%"),
        ({"kind": "share", "value": 0.6, "target": 0.5}, "60.0% (target 50.0%)"),
        ({"kind": "panel", "value": 0.54, "target": 0.5}, "54.0%, up from 50.0%"),
        ({"kind": "stock", "value": 0, "target": 1, "yes_or_no": True}, "No"),
    ],
)
def test_goal_is_printed_as_on_the_goal_board(goal: dict[str, object], text: str) -> None:
    assert format_result({"yes_or_no": False, "baseline": 0.5, **goal}) == text


def test_goals_command_accepts_unit_and_year(running: ServiceProcess) -> None:
    result = operate(running, "goals", "--unit", "skane", "--year", "2025")
    assert "Skåne 2025" in result.stdout
    assert "members_recruited" in result.stdout
    assert "no such unit" in operate(running, "goals", "--unit", "nowhere", ok=False).stderr
    link = operate(running, "goals", "--unit", "skane", "--year", "2025", "--link", "http://a/")
    assert link.stdout.startswith("http://a/goals?unit=skane&year=2025#token=")


def test_doctor_passes_on_healthy_installation(running: ServiceProcess) -> None:
    def well() -> bool:
        result = operate(running, "doctor", ok=None)
        rows = [line.split()[:3] for line in result.stdout.splitlines()[2:]]
        return result.returncode == 0 and rows == [["ok", name, "lag"] for name in SERVICES]

    eventually(well, "all is well")


def test_doctor_reports_invalid_configuration(tmp_path: Path) -> None:
    wrong = {"SAMTAL_AMQP_URI": "amqp://localhost"}
    result = in_process.samtal(["doctor"], tmp_path, wrong, ok=False)
    assert "SAMTAL_DATABASE_URL go together" in result.stdout


def test_migrate_is_idempotent(tmp_path: Path) -> None:
    for service in set(SERVICES) - {"access"}:
        copy_empty_file(service, tmp_path / f"{service}.db")
    first = in_process.samtal(["migrate"], tmp_path, {}).stdout
    assert "access: migrated\n" in first
    assert first.count("is current") == len(SERVICES) - 1
    again = in_process.samtal(["migrate", "--service", "access"], tmp_path, {})
    assert again.stdout == "access: is current\n"


@pytest.mark.slow
def test_migrate_waits_for_unavailable_database(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    lock = sqlite3.connect(tmp_path / "access.db")
    lock.execute("BEGIN EXCLUSIVE")
    timing = SimpleNamespace(sleep=lambda _: lock.close(), monotonic=time.monotonic)
    monkeypatch.setattr("samtal.installation.migrate.time", timing)
    result = in_process.samtal(["migrate", "--service", "access", "--wait", "300"], tmp_path, {})
    assert "database is locked" in result.stderr
    assert result.stdout == "access: migrated\n"
