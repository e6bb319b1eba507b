"""Follows docs/operating/install.md on a machine without containers, through the gateway."""

import json
import shutil
import sqlite3
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import expect

from infra.clock import today
from infra.config import DEMO_FILE, SERVICES
from infra.security.scopes import SCOPES
from tests.access.authenticator import Authenticator
from tests.deploy.machine import UNITS, Machine, steps
from tests.servers import PostgresServer, RabbitServer
from tests.support.browser import launched
from tests.support.process import PROJECT, eventually

MEMBER = {"unit": "1280", "joined_on": str(today()), "source": "digital", "name": "Åsa Öberg"}
CHAIR = "--name 'Kim Öst' --email kim@example.org --branch Malmö"


@pytest.fixture
def machine(tmp_path: Path) -> Iterator[Machine]:
    with closing(Machine(tmp_path)) as prepared:
        prepared.run(*steps("Prepare the machine"))
        yield prepared


def authorise(machine: Machine) -> None:
    token = machine.run(f"samtal token --scope '{' '.join(SCOPES)}'").strip()
    machine.http.headers.update({"Authorization": f"Bearer {token}", "X-Purpose": "test"})


def call(machine: Machine, path: str, body: object = None) -> Any:
    method = "GET" if body is None else "POST"
    response = machine.http.request(method, machine.url + path, json=body, timeout=90)
    assert response.ok, response.text
    return response.json()


def settle(machine: Machine) -> None:
    for service in (*SERVICES, *SERVICES):
        eventually(lambda s=service: call(machine, f"/{s}/freshness")["current"], service)


def set_up(machine: Machine) -> Authenticator:
    """Run `samtal setup`, and create a passkey with its link."""
    link = machine.run(f"samtal setup {CHAIR}").split()[-1]
    address, _, key = link.partition("/start#i=")
    assert address == machine.url
    passkey = Authenticator(address)
    credential = passkey.create(
        call(machine, "/access/invitations/preview", {"key": key})["options"]
    )
    body = {"key": key, "credential": credential, "is_own_device": True}
    call(machine, "/access/invitations/accept", body)
    return passkey


def check_pages(machine: Machine, passkey: Authenticator) -> None:
    credential = passkey.get(call(machine, "/access/sign-in/passkey/options", {})["options"])
    with launched() as browser:
        page = browser.new_context(ignore_https_errors=True, locale="sv-SE").new_page()
        body = {"credential": credential, "is_own_device": True}
        assert page.request.post(f"{machine.url}/access/sign-in/passkey", data=body).ok
        assert [cookie["secure"] for cookie in page.context.cookies()] == [True]
        page.goto(f"{machine.url}/meetings?unit=1280")
        expect(page.get_by_role("button", name="Skapa en adress")).to_be_visible()


def create_calendars(machine: Machine) -> list[str]:
    call(machine, "/membership/members", MEMBER)
    settle(machine)
    return [call(machine, "/campaign/units/1280/calendar", {})["address"]]


def check_calendars(machine: Machine, addresses: list[str]) -> None:
    for address in addresses:
        anonymous: Any = {"Authorization": None}
        response = machine.http.get(machine.url + address, headers=anonymous, timeout=90)
        assert response.text.startswith("BEGIN:VCALENDAR")


def read_state(machine: Machine) -> dict[str, Any]:
    return {
        "members": call(machine, "/membership/members?unit=SE&limit=500")["items"],
        "conversations": call(machine, "/campaign/conversations?unit=SE&limit=500")["items"],
        "goals": machine.http.get(f"{machine.url}/metrics/goals.csv", timeout=90).text,
        "webhooks": machine.run("samtal webhook list").count("atlas"),
    }


def check_feeds(machine: Machine, databases: PostgresServer) -> None:
    """Check that PostgreSQL has each event at its old position, and the same instant."""
    template = (machine.root / "etc/samtal/database_url").read_text().strip().rpartition("/")[2]
    for service in SERVICES:
        with closing(sqlite3.connect(machine.root / f"var/lib/samtal/{service}.db")) as old:
            rows = old.execute("SELECT position, event_id, time, body FROM feed ORDER BY 1")
            expected = ["|".join(map(str, row)) for row in rows]
        copied = databases.execute(
            "SELECT position, replace(event_id::text, '-', ''), "
            "to_char(time AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US'), body "
            f"FROM feed WHERE position <= {len(expected)} ORDER BY 1",
            database=template.format(service=service),
        )
        assert copied.splitlines() == expected


def count_conversations(machine: Machine) -> int:
    settle(machine)
    goals = call(machine, "/metrics/goals?unit=SE")["goals"]
    return int(next(goal["value"] for goal in goals if goal["key"] == "conversations"))


def check_findings(machine: Machine, command: str) -> None:
    """Run a command that ends with the doctor. Only the tests' own clock may be wrong."""
    lines = machine.run(f"{command.strip()} 2>&1 || true").splitlines()
    assert any(line.startswith("ok") for line in lines), lines
    assert not [line for line in lines if line.startswith("not ok") and "clock" not in line]


def test_units_are_valid_and_hardened(tmp_path: Path) -> None:
    units = shutil.copytree(UNITS, tmp_path / "units")
    for file in units.glob("*.service"):
        file.write_text(file.read_text().replace("/opt/samtal", str(PROJECT)))
    services = [str(file).replace("@", "@campaign") for file in units.glob("*.service")]
    verify = ["systemd-analyze", "verify", *services, str(units / "samtal-backup.timer")]
    verified = subprocess.run(verify, capture_output=True, text=True, check=True)
    assert "samtal" not in verified.stderr
    # A unit without limits has an exposure of 96.
    security = ["systemd-analyze", "security", "--offline=true", "--threshold=25", *services]
    subprocess.run(security, capture_output=True, check=True)


def test_embedded_guide_works_and_all_data_moves_to_postgresql(
    machine: Machine, databases: PostgresServer, broker: RabbitServer
) -> None:
    home = machine.root / "var/lib/samtal"
    start, check = steps("Start it")
    machine.run(start)
    machine.wait_until_ready()
    # The demo plays only where there are no members yet.
    machine.run(check.removesuffix("samtal setup\n"))
    assert len(list(machine.root.glob("var/backups/samtal/*.backup"))) == 1
    assert not (home / "secrets.json").exists()
    # The demo fills most tables.
    machine.run("samtal demo --scale 0.0005 --exit")
    (home / DEMO_FILE).unlink()
    machine.run("samtal webhook add atlas https://atlas.invalid/ --events campaign.area_assigned")
    authorise(machine)
    calendars = create_calendars(machine)
    check_calendars(machine, calendars)
    passkey = set_up(machine)
    check_pages(machine, passkey)
    conversations, before = count_conversations(machine), read_state(machine)
    assert "Åsa Öberg" in json.dumps(before["members"], ensure_ascii=False)
    assert before["webhooks"] == 1

    stop, restore = steps("Move to PostgreSQL and RabbitMQ")
    machine.run(stop)
    machine.create_databases(databases, broker)
    check_findings(machine, restore)
    start, load = steps("Start the services")
    machine.run(start)
    machine.wait_until_ready()

    assert count_conversations(machine) == conversations > 0
    assert read_state(machine) == before
    check_feeds(machine, databases)
    check_calendars(machine, calendars)
    check_pages(machine, passkey)
    check_calendars(machine, create_calendars(machine))
    conversation = {"unit": "1280", "held_on": str(today()), "arena": "door"}
    call(machine, "/campaign/conversations", conversation)
    assert count_conversations(machine) == conversations + 1
    machine.run(load.removesuffix("samtal setup\n"), "systemctl start samtal-backup\n")
    check_findings(machine, "samtal doctor")
