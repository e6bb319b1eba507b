"""The other commands, as their users run them."""

import csv
import json
import re
import signal
import sqlite3
import subprocess
import sys
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import click
import pytest
from click.testing import CliRunner

from infra import clock
from infra.config import SERVICES
from samtal.main import COMMANDS, RENAMED, cli
from tests import fork_server, process
from tests.process import Running, eventually
from tests.servers import free_ports


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """All services, embedded."""
    running = fork_server.start(SERVICES, tmp_path_factory.mktemp("commands"))
    yield running
    running.close()


def samtal(
    running: Running, *arguments: str, ok: bool | None = True
) -> subprocess.CompletedProcess[str]:
    home = Path(running.env["SAMTAL_HOME"])
    return fork_server.samtal(arguments, home, running.env, ok=ok)


def test_an_invitation_works_until_it_is_withdrawn(running: Running) -> None:
    done = samtal(running, "invite", "--unit", "1280", "--address", "https://samtal.example/")
    address, key = done.stdout.strip().split("/#k=")

    device_id = str(uuid4())

    def state() -> str:
        preview = running.call(
            "POST", "access", "/links/preview", {"key": key, "id": device_id}
        ).json()
        return f"{preview['unit_name']} {preview['state']}"

    assert (address, state()) == ("https://samtal.example", "Malmö open")
    samtal(running, "invite", "--revoke", done.stderr.split()[-1])
    assert state() == "Malmö revoked"


def test_every_member_who_is_asked_gets_a_link(running: Running) -> None:
    common = {"unit": "0126", "joined_on": "2026-01-02", "source": "digital"}
    for changes in (
        {"name": "Åsa Öberg", "email": "asa@example.se"},
        {"name": "Bo Ek"},
        {"name": "Kim Dold", "protected": True},
    ):
        assert running.call("POST", "membership", "/members", common | changes).ok
    now = clock.now()
    times = {"opens_at": now, "closes_at": now + timedelta(days=1)}
    question = {"unit": "0126", "question": "Vilket?", "options": ["A", "B"]}
    question |= {name: clock.rfc3339(time) for name, time in times.items()}
    asked = running.call("POST", "campaign", "/consultations", question).json()["id"]

    command = ("consultation-links", asked)
    done = samtal(running, *command, "--address", "https://samtal.example/")
    rows = list(csv.DictReader(done.stdout.splitlines()))
    assert {(row["name"], row["email"]) for row in rows} == {
        ("Åsa Öberg", "asa@example.se"),
        ("Bo Ek", ""),
    }
    assert "protected identity, who got no link: 1" in done.stderr
    assert len({row["link"] for row in rows}) == 2
    page, key = rows[0]["link"].split("#r=")
    assert page == "https://samtal.example/svara"
    assert running.call("POST", "access", "/consultation-links/token", {"key": key}).ok

    withdrawal = f"/consultations/{asked}/withdraw"
    assert running.call("POST", "campaign", withdrawal, {"reason": "Fel fråga."}).ok
    assert "is withdrawn" in samtal(running, *command, ok=False).stderr


def conversations(folder: Path, *rows: str) -> str:
    path = folder / "conversations.csv"
    text = "\n".join(["id;unit;arena;held_on;count;topics", *rows])
    path.write_text(text, encoding="cp1252")
    return str(path)


def count(running: Running, unit: str, goal: str = "conversations") -> int:
    board = running.call("GET", "metrics", f"/goals/{goal}?unit={unit}&year=2026").json()
    return int(board["value"])


def test_the_help_lists_every_command_and_loads_none(tmp_path: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-X", "importtime", "-m", "samtal", "--help"],
        env=process.environment(tmp_path, {}, {}),
        cwd=process.PROJECT,
        capture_output=True,
        text=True,
        check=True,
    )
    for name, sentence in COMMANDS.items():
        assert re.search(rf"^  {name} +{sentence}$", done.stdout, re.MULTILINE), name
        assert cli.get_command(click.Context(cli), name)
    assert "samtal.main" in done.stderr
    assert "samtal.doctor" not in done.stderr


@pytest.mark.parametrize("old", RENAMED)
def test_an_old_name_still_works_and_names_the_new_one(old: str) -> None:
    result = CliRunner().invoke(cli, [old, "--help"])
    assert result.exit_code == 0
    assert result.stderr == f"samtal {old} is deprecated. Use: samtal {RENAMED[old]}\n"
    assert f"\n  {old} " not in CliRunner().invoke(cli, ["--help"]).stdout


def test_every_row_is_answered_and_again_changes_nothing(running: Running, tmp_path: Path) -> None:
    rows = [f"{uuid4()};0114;door;2026-03-0{n % 9 + 1};2;vård|skola" for n in range(1500)]
    rows[700] = f"{uuid4()};0114;door;2026-02-30;2;"
    rows[1200] = "=1;0114;door;2026-03-01;two;"
    file, rejects = conversations(tmp_path, *rows), tmp_path / "rejects.csv"
    for summary in ("1498 created, 0 exists", "0 created, 1498 exists"):
        arguments = ("import", "conversations", file, "--rejects", str(rejects))
        done = samtal(running, *arguments, ok=False)
        assert f"{summary}, 2 rejected" in done.stdout
        with rejects.open(encoding="utf-8-sig", newline="") as kept:
            found = list(csv.DictReader(kept))
        assert [row["id"] for row in found] == [rows[700].split(";")[0], "'=1"]
        assert found[0]["problem"] == "held_on: There is no such day."
        assert found[1]["problem"] == "count: Not a whole number."
    eventually(lambda: count(running, "0114") == 2996, "all are counted, once")


def test_the_rejects_never_overwrite_what_is_imported(running: Running, tmp_path: Path) -> None:
    file = conversations(tmp_path, f"{uuid4()};0115;door;2026-03-01;2;")
    before = Path(file).read_bytes()
    done = samtal(running, "import", "conversations", file, "--rejects", file, ok=False)
    assert "would overwrite" in done.stderr
    assert Path(file).read_bytes() == before


def test_an_unknown_column_is_refused_before_anything_is_sent(
    running: Running, tmp_path: Path
) -> None:
    path = tmp_path / "conversations.csv"
    path.write_text(f"id,unit,arena,held_on,name\n{uuid4()},0115,door,2026-03-01,Åsa\n")
    done = samtal(running, "import", "conversations", str(path), ok=False)
    assert "columns that are not known: name" in done.stderr
    assert count(running, "0115") == 0


def test_members_without_an_id_are_known_by_their_personal_number(
    running: Running, tmp_path: Path
) -> None:
    path = tmp_path / "members.csv"
    path.write_text(
        "unit,joined_on,source,name,personal_number,union.organisation,union.official,"
        "union.consent_at\n"
        '0117,2026-01-02,digital,"Åsa\nÖberg",19800101-1231,Kommunal,ja,2026-01-01T10:00:00Z\n'
        "0117,2026-01-03,digital,Bo Ek,19810101-1230,,,\n"
    )
    assert "2 created" in samtal(running, "import", "members", str(path)).stdout
    assert "2 exists" in samtal(running, "import", "members", str(path)).stdout
    eventually(lambda: count(running, "0117", "members_total") == 2, "both are counted")
    events = running.call("GET", "membership", "/events?limit=5000").text
    assert "19800101" not in events


def test_the_reference_organisation_again_changes_nothing(running: Running) -> None:
    done = samtal(running, "import", "units", str(process.ORGANISATION))
    assert "unchanged 322" in done.stdout


def test_an_edition_that_is_not_whole_is_refused(running: Running, tmp_path: Path) -> None:
    lines = process.ORGANISATION.read_text(encoding="utf-8").splitlines()
    path = tmp_path / "units.csv"
    path.write_text("\n".join(lines[:-1]), encoding="utf-8")
    done = samtal(running, "import", "units", str(path), ok=False)
    assert "289" in done.stderr
    assert running.call("GET", "membership", "/health/ready").json()["units"] == 322


def test_the_board_is_of_any_unit_and_year(running: Running) -> None:
    done = samtal(running, "goals", "--unit", "skane", "--year", "2025")
    assert "Skåne 2025" in done.stdout
    assert "Members recruited" in done.stdout
    assert "no such unit" in samtal(running, "goals", "--unit", "nowhere", ok=False).stderr


def test_events_are_followed_one_json_line_each(running: Running, tmp_path: Path) -> None:
    output = tmp_path / "events"
    with output.open("wb") as file:
        tail = fork_server.fork(
            ["events", "tail", "--source", "campaign"], running.env, file.fileno()
        )
    body = {"unit": "0120", "arena": "phone", "held_on": "2026-01-15", "count": 3}

    def one_more() -> bool:
        running.call("POST", "campaign", "/conversations", body)
        time.sleep(0.2)
        return b"0120" in output.read_bytes()

    try:
        eventually(one_more, "an event is shown")
        tail.send_signal(signal.SIGINT)
        assert tail.wait(90) == 0
    finally:
        tail.kill()
    event = json.loads(output.read_bytes().splitlines()[0])
    assert event["type"] == "campaign.conversation_logged.v1"
    assert set(event) == {"position", "type", "subject", "data"}


def test_a_type_that_nobody_publishes_is_refused(running: Running) -> None:
    done = samtal(running, "events", "tail", "--type", "nothing_happened", ok=False)
    assert "no such type" in done.stderr


def test_the_catalogue_lists_what_is_published(tmp_path: Path) -> None:
    done = fork_server.samtal(["events", "catalogue", "--json"], tmp_path, {})
    found = {event["type"]: event for event in json.loads(done.stdout)}
    logged = found["campaign.conversation_logged.v1"]
    assert logged["exchange"] == "campaign.events"
    assert logged["routing_key"] == "conversation_logged"
    assert logged["fields"]["count"] == "whole number"
    assert logged["fields"]["campaign_id"] == "uuid?"
    assert "membership.member_joined.v1" in found


def test_the_doctor_finds_nothing_where_nothing_is_wrong(running: Running) -> None:
    def well() -> bool:
        done = samtal(running, "doctor", ok=None)
        return done.returncode == 0 and "not ok" not in done.stdout

    eventually(well, "all is well")


def test_the_doctor_says_what_to_do(tmp_path: Path) -> None:
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    env = {f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{ports[name]}" for name in ports}
    done = fork_server.samtal(["doctor"], tmp_path, env, ok=False)
    assert "Start it with: samtal run campaign" in done.stdout
    wrong = {"SAMTAL_AMQP_URI": "amqp://localhost"}
    done = fork_server.samtal(["doctor"], tmp_path, wrong, ok=False)
    assert "SAMTAL_DATABASE_URL go together" in done.stdout


def test_databases_are_migrated_once(tmp_path: Path) -> None:
    assert fork_server.samtal(["migrate"], tmp_path, {}).stdout.count("migrated") == len(SERVICES)
    again = fork_server.samtal(["migrate", "--service", "campaign"], tmp_path, {})
    assert again.stdout == "campaign: is current\n"


@pytest.mark.long
def test_a_migration_waits_for_a_database_that_does_not_answer(tmp_path: Path) -> None:
    lock = sqlite3.connect(tmp_path / "campaign.db")
    lock.execute("BEGIN EXCLUSIVE")
    command = [sys.executable, "-m", "samtal", "migrate", "--service", "campaign", "--wait", "300"]
    env = process.environment(tmp_path, {}, {})
    with subprocess.Popen(command, env=env, stdout=-1, stderr=-1, text=True) as waiting:
        assert waiting.stderr is not None
        assert "database is locked" in waiting.stderr.readline()
        lock.close()
        stdout, _ = waiting.communicate(timeout=300)
    assert stdout == "campaign: migrated\n"
