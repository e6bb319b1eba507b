"""An engineer on call gets by with the watcher's mail, the doctor, the logs and the runbook."""

import csv
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from datetime import timedelta
from itertools import combinations
from pathlib import Path
from uuid import uuid4

import psycopg2
import pytest
import requests

from infra import config
from infra.config import SERVICES
from infra.localisation import clock
from samtal.doctor import database, machine
from samtal.monitoring import watch
from tests.access.client import ok
from tests.access.webhooks.sample_site import Site, site
from tests.conftest import System
from tests.e2e.shared_platform import Platform
from tests.samtal.in_process import operate, samtal
from tests.samtal.integrations.conversations import received
from tests.samtal.monitoring.log_files import followed
from tests.servers import free_ports, postgres, rabbitmq
from tests.servers.smtp import Received, SmtpServer
from tests.support.gateway import gateway
from tests.support.process import PROJECT, eventually
from tests.support.ticker import read_settings

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

pytestmark = pytest.mark.servers("postgresql", "rabbitmq", "nginx", "curl")

OPERATOR = "drift@party.example"
HELD_ON = "2026-03-03"

# In an installation, Docker has the logs, and `scripts/samtal` passes them to `logs follow`.
OPERATORS_SHELL = """
set -eo pipefail
docker() { cat "$LOG"; }
samtal() { "$PYTHON" -m samtal "$@" < "$LOG"; }
"""


@pytest.fixture
def smtp(tmp_path: Path) -> Iterator[SmtpServer]:
    with SmtpServer(tmp_path / "smtp", free_ports(1)[0]) as server:
        yield server


@pytest.fixture
def party(tmp_path: Path, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch) -> Iterator[Platform]:
    """All services behind the gateway. This process gets their settings, for the watcher."""
    with (
        rabbitmq() as broker,
        postgres() as server,
        closing(Platform(tmp_path, broker, server)) as platform,
        gateway(tmp_path, services=platform.ports) as (url, _),
    ):
        platform.env |= smtp.env | {
            "SAMTAL_PUBLIC_URL": url.replace("127.0.0.1", "localhost"),
            "SAMTAL_OPERATOR_EMAIL": OPERATOR,
            "SAMTAL_WEBHOOK_NETWORKS": "127.0.0.1",
            "SAMTAL_LOG_LEVEL": "INFO",
        }
        server.create_databases(SERVICES)
        samtal(["migrate"], tmp_path, platform.env)
        running = platform.host(list(SERVICES), platform.ports)
        platform.running = dict.fromkeys(SERVICES, running)
        platform.settle()
        for name, value in running.env.items():
            if name.startswith("SAMTAL_"):
                monkeypatch.setenv(name, value)
        monkeypatch.setattr(watch, "DETAILS_INTERVAL_SECONDS", 0)
        # The tests run on a shifted clock, which PostgreSQL does not share.
        monkeypatch.setattr(machine, "MAX_CLOCK_DIFFERENCE", timedelta.max)
        monkeypatch.setattr(database, "MAX_LOCK_SECONDS", 0)
        yield platform


def join(system: System) -> requests.Response:
    body = {"unit": "1280", "joined_on": HELD_ON, "source": "digital", "name": "Kim Larsson"}
    return system.call("POST", "membership", "/members", body)


def report(system: System, unit: str, count: int, held_on: str = HELD_ON) -> str:
    body = {"id": str(uuid4()), "unit": unit, "arena": "door", "held_on": held_on, "count": count}
    system.call("POST", "campaign", "/conversations", body)
    return str(body["id"])


def next_mail(watcher: watch.Watcher, smtp: SmtpServer) -> Received:
    earlier = len(smtp.received(OPERATOR))

    def after_round() -> list[Received]:
        watcher.run_round()
        return smtp.received(OPERATOR)[earlier:]

    [mail] = eventually(after_round, "the operator is mailed")
    return mail


def follow_runbook(party: Platform) -> list[str]:
    """Run the commands under "A number looks wrong", and return the output of each block."""
    runbook = (PROJECT / "docs/operating/runbook.md").read_text(encoding="utf-8")
    section = runbook.partition("## A number looks wrong")[2].partition("\n## ")[0]
    # The reports have arrived just now, and not on the days of the example.
    days = f"logged_from={clock.today() - timedelta(days=1)}&logged_to={clock.today()}"
    section = section.replace("logged_from=2026-03-03&logged_to=2026-03-04", days)
    log = party.running["campaign"].log
    env = {"LOG": str(log), "PYTHON": sys.executable, "URL": party.env["SAMTAL_PUBLIC_URL"]}
    outputs = []
    for block in re.findall(r"```sh\n(.*?)```", section, re.DOTALL):
        command = ["bash", "-c", OPERATORS_SHELL + block]
        result = subprocess.run(
            command, cwd=PROJECT, env=os.environ | env, capture_output=True, text=True, check=False
        )
        assert result.returncode == 0, result.stdout + result.stderr
        outputs.append(result.stdout)
    return outputs


@pytest.mark.story(31)
def test_engineer_goes_on_call(party: Platform, smtp: SmtpServer, site: Site) -> None:
    system = System(party.running, "real")
    running = party.running["access"]
    watcher = watch.Watcher(config.load(), None)

    # A route begins to fail, and the operator is mailed.
    fault = "ALTER TABLE member ADD CONSTRAINT takes_nobody CHECK (false) NOT VALID"
    party.database.execute(fault, database="membership")
    assert join(system).status_code == 500
    watcher.run_round()
    assert "All is well" in operate(running, "doctor").stdout
    request_id = join(system).headers["X-Request-Id"]
    mail = next_mail(watcher, smtp)
    assert "membership route POST /members: keeps failing" in mail.text
    assert f"samtal logs follow {request_id}" in mail.text
    assert "POST /members is failing" in operate(running, "doctor", ok=False).stdout
    [failure] = [line for line in followed(system, request_id) if line["event"] == "request_failed"]
    assert "[takes_nobody]" in failure["error"]
    party.database.execute("ALTER TABLE member DROP CONSTRAINT takes_nobody", database="membership")
    ok(join(system))
    assert next_mail(watcher, smtp).subject == "Samtal is well again"

    # Twelve conversations were not counted for Malmö, four times over.
    operate(running, "connection", "add", "atlas")
    webhook = ("atlas", site.url, "--events", "campaign.conversation_logged")
    site.secret = operate(running, "webhook", "add", *webhook).stdout.strip()
    counted = report(system, "1280", 5)
    at_neighbour = report(system, "1281", 12)
    misdated = report(system, "1280", 12, held_on="2025-03-03")
    voided = report(system, "1280", 12)
    refused = report(system, "12800", 12)
    ok(system.call("POST", "campaign", f"/conversations/{voided}/void", {}))
    stored = [counted, at_neighbour, misdated, voided]
    of_branch, of_twelve, of_arrival = follow_runbook(party)
    assert re.search(f'"day":"2025-03-03".*{misdated}', of_branch)
    assert re.search(f'"outcome":"voided".*{voided}', of_branch)
    assert at_neighbour not in of_branch
    assert re.search(f'"unit":"1281".*{at_neighbour}', of_twelve)
    assert re.search(f'"code":"unknown_unit".*{refused}', of_twelve)
    assert {row["id"] for row in json.loads(of_arrival)["items"]} == set(stored)

    # A subscriber had a bug, and gets last week's events again.
    eventually(lambda: received(site) == stored, "the subscriber has the events")
    last_week = clock.today() - timedelta(days=7)
    replay = operate(running, "webhook", "replay", "atlas", "--since", last_week)
    assert "will be sent again" in replay.stdout
    eventually(lambda: received(site) == stored * 2, "the subscriber has the events again")

    # Head office's spreadsheet refreshes its figures, once the report has been corrected.
    sheet = read_settings(
        operate(running, "connection", "add", "sheet", "--scope", "metrics:read").stdout
    )

    def conversations_in_sheet() -> str:
        url = f"{party.env['SAMTAL_PUBLIC_URL']}/access/exports/goals.csv?year=2026&unit=1280"
        response = requests.get(url, auth=(sheet["CLIENT_ID"], sheet["CLIENT_SECRET"]), timeout=60)
        assert response.status_code == 200, response.text
        rows = csv.DictReader(response.text.splitlines())
        return next(row["value"] for row in rows if row["key"] == "conversations")

    eventually(lambda: conversations_in_sheet() == "5", "the spreadsheet has the first figure")
    correction = {
        "id": str(uuid4()),
        "unit": "1280",
        "arena": "door",
        "held_on": HELD_ON,
        "count": 12,
    }
    ok(system.call("POST", "campaign", f"/conversations/{at_neighbour}/correct", correction))
    eventually(lambda: conversations_in_sheet() == "17", "the spreadsheet has the twelve")


@contextmanager
def locked_table(party, _smtp):
    with closing(psycopg2.connect(party.database.url("training"))) as holder:
        holder.cursor().execute("LOCK TABLE course IN SHARE MODE")
        yield "training database writes"


@contextmanager
def failing_route(party, _smtp):
    system = System(party.running, "real")
    fault = "ALTER TABLE conversation ADD CONSTRAINT small CHECK (count < 10) NOT VALID"
    party.database.execute(fault, database="campaign")
    for _ in range(2):
        report(system, "1280", 20)
    yield "campaign route POST /conversations"
    party.database.execute("ALTER TABLE conversation DROP CONSTRAINT small", database="campaign")
    report(system, "1280", 20)


@contextmanager
def closed_database(party, _smtp):
    party.database.execute("ALTER DATABASE membership ALLOW_CONNECTIONS false")
    yield "membership database"
    party.database.execute("ALTER DATABASE membership ALLOW_CONNECTIONS true")


@contextmanager
def stopped_relay(_party, smtp):
    smtp.stop()
    yield "mail server"
    smtp.start()


@contextmanager
def unreachable(party, variable, value, name):
    """Give the doctor a closed port, so that the services need no time to recover."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(variable, value)
        patch.setitem(party.running["access"].env, variable, value)
        yield name


def unreachable_broker(party, _smtp):
    return unreachable(party, "SAMTAL_AMQP_URI", "amqp://guest:guest@127.0.0.1:1/", "broker")


def unreachable_service(party, _smtp):
    return unreachable(party, "SAMTAL_METRICS_ADDRESS", "127.0.0.1:1", "services")


@pytest.mark.story(34)
def test_operator_is_mailed_about_faults_that_come_together(party, smtp):
    with (
        locked_table(party, smtp) as lock,
        failing_route(party, smtp) as route,
        unreachable_service(party, smtp),
        pytest.MonkeyPatch.context() as patch,
    ):
        patch.setattr(watch, "START_SECONDS", 0)
        text = next_mail(watch.Watcher(config.load(), None), smtp).text

    assert f"{lock}: work is blocked by a lock" in text
    assert f"{route}: keeps failing" in text
    assert "services: stopped, or still starting: metrics." in text
    assert "not checked: without metrics: ready, " in text


@pytest.mark.extended
def test_doctor_names_both_faults_of_every_pair(party, smtp):
    faults = [locked_table, failing_route, closed_database, stopped_relay]
    for first, second in combinations([*faults, unreachable_broker, unreachable_service], 2):
        with first(party, smtp) as one, second(party, smtp) as other:
            output = operate(party.running["access"], "doctor", ok=False).stdout
        causes = output.partition("\n\n")[0]
        assert {one, other} <= set(re.findall("^not ok  (.+?)  ", causes, re.MULTILINE)), output
