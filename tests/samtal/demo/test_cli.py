"""Fills one small demo: the first run is interrupted, and the second completes it."""

import re
import signal
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import orjson
import pytest
import requests

from infra.config import DEMO_CALLER, DEMO_FILE, SERVICES
from infra.localisation import clock
from samtal.client import request_id_prefix
from samtal.demo import voice
from samtal.demo.plan import MIN_BRANCHES
from services.access.demo.roles import DEMO_ROLES
from tests.samtal.demo.plans import SMALL
from tests.servers import free_ports
from tests.support import fork_server, process
from tests.support.process import TIMEOUT_SECONDS, ServiceProcess, eventually

pytestmark = [pytest.mark.slow, pytest.mark.extended]


def free_addresses() -> dict[str, str]:
    """Return environment variables that give each service a free port."""
    ports = zip(SERVICES, free_ports(len(SERVICES)), strict=True)
    return {f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{port}" for name, port in ports}


def progress_in(home: Path) -> float:
    return float(orjson.loads((home / DEMO_FILE).read_bytes())["progress"])


@pytest.fixture(scope="module")
def interrupted(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The folder of a demo that got Ctrl-C halfway. Its file `output` has what was printed."""
    home = tmp_path_factory.mktemp("demo")
    addresses = free_addresses()
    with (home / "output").open("wb") as file:
        demo = subprocess.Popen(
            [sys.executable, "-m", "samtal", *SMALL],
            env=process.environment(home, {}, addresses),
            cwd=process.PROJECT,
            stdout=file,
            stderr=file,
        )
    try:
        eventually(lambda: b"Activities" in (home / "output").read_bytes(), "the demo is halfway")
        demo.send_signal(signal.SIGINT)
        assert demo.wait(30) == 130
        with pytest.raises(requests.ConnectionError):
            requests.get(f"http://{addresses['SAMTAL_METRICS_ADDRESS']}/health/live", timeout=5)
    finally:
        demo.terminate()
    assert 0 < progress_in(home) < 1
    return home


@pytest.fixture(scope="module")
def filled(interrupted: Path) -> Iterator[ServiceProcess]:
    """Running services with the complete demo."""
    with closing(fork_server.start(SERVICES, interrupted)) as running:
        result = fork_server.samtal([*SMALL, "--exit"], interrupted, running.env, seconds=400)
        assert "counters match the data that the demo sent, in every unit." in result.stdout
        assert result.stderr == ""
        assert progress_in(interrupted) == 1
        yield running


def home_of(running: ServiceProcess) -> Path:
    return Path(running.env["SAMTAL_HOME"])


def test_address_is_printed_before_progress(interrupted: Path) -> None:
    output = (interrupted / "output").read_text("utf-8")
    assert output.index("Open Samtal: http://localhost:") < output.index("%  Members")


def test_each_step_is_printed_once(interrupted: Path) -> None:
    steps = [
        line.split("%")[-1] for line in (interrupted / "output").read_text("utf-8").splitlines()
    ]
    assert len(steps) == len(set(steps))


def test_demo_has_only_its_own_branches(filled: ServiceProcess) -> None:
    branches = filled.call("GET", "membership", "/units?kind=branch").json()["items"]
    assert [branch["open"] for branch in branches] == [True] * MIN_BRANCHES


def test_complete_demo_is_not_filled_again(filled: ServiceProcess) -> None:
    output = fork_server.samtal(SMALL, home_of(filled), filled.env).stdout
    assert output.startswith("The demo is complete.\n\nWhat to try:")
    addresses = re.findall(r"http://localhost:\S+", output)
    assert [requests.get(url, timeout=TIMEOUT_SECONDS).status_code for url in addresses] == [
        200
    ] * 3


def test_demo_fails_if_board_differs(filled: ServiceProcess) -> None:
    year = clock.today().year - 1
    body = {"unit": "1080", "arena": "door", "held_on": f"{year}-01-15", "count": 3}
    # With this id, the request passes for one of the demo's own.
    request_id = request_id_prefix(DEMO_CALLER)
    headers = {"Authorization": f"Bearer {filled.token()}", "X-Request-Id": request_id}
    post = partial(requests.post, headers=headers, timeout=TIMEOUT_SECONDS)
    url = f"{filled.url('campaign')}/conversations"
    logged = post(url, json=body).json()
    result = fork_server.samtal([*SMALL, "--exit"], home_of(filled), filled.env, ok=False)
    post(f"{url}/{logged['id']}/void", json={})
    assert result.returncode == 1
    for difference in ("SE {} conversations.door:", "blekinge {} conv", "1080 {} conversations:"):
        assert difference.format(year) in result.stderr


def test_visitors_events_cause_no_warning(filled: ServiceProcess) -> None:
    today = str(clock.today())
    report = {"unit": "1082", "arena": "door", "held_on": today, "count": 3}
    member = {"unit": "1082", "name": "Ada Provsson", "source": "digital", "joined_on": today}
    assert filled.call("POST", "campaign", "/conversations", report).ok
    assert filled.call("POST", "membership", "/members", member).ok
    result = fork_server.samtal([*SMALL, "--exit"], home_of(filled), filled.env)
    assert "in all units except the 3 whose totals visitors have changed" in result.stdout
    assert result.stderr == ""


def test_member_role_keeps_its_proposals_after_a_hundred_have_joined(
    filled: ServiceProcess,
) -> None:
    member = {"unit": "1082", "source": "digital", "joined_on": str(clock.today())}
    for _ in range(100):
        assert filled.call("POST", "membership", "/members", {**member, "name": "Bo Provsson"}).ok
    access = f"{filled.url('access')}/access"
    with requests.Session() as browser:
        browser.post(f"{access}/demo-roles/sign-in", json={"role": "member", "unit": "1082"})
        token = browser.post(f"{access}/me/token", json={}).json()["token"]
    assert filled.call("GET", "campaign", "/me/proposals", token=token).json()["items"]


def test_real_data_cannot_enter_demo(filled: ServiceProcess, tmp_path: Path) -> None:
    home = home_of(filled)
    members = ["import", "members", __file__]
    for command in (["setup"], members):
        result = fork_server.samtal(command, home, filled.env, ok=False)
        assert f"export SAMTAL_HOME={home}-real" in result.stderr
    elsewhere = {**filled.env, "SAMTAL_HOME": str(tmp_path)}
    assert "has the demo" in fork_server.samtal(members, tmp_path, elsewhere, ok=False).stderr


def test_demo_mailbox_has_mailing_and_welcome(filled: ServiceProcess) -> None:
    def find(search: str) -> list[dict[str, Any]]:
        return list(filled.call("GET", "mail", f"/mailbox?search={search}").json()["items"])

    mailing, *_ = eventually(partial(find, voice.SUBJECT), "the mailing has arrived")
    assert voice.TEXT in mailing["text"]
    welcome, *_ = eventually(partial(find, "Välkommen till"), "a welcome has arrived")
    assert "/me/introduction" in welcome["text"]
    page = requests.get(f"{filled.url('access')}/mailbox", timeout=TIMEOUT_SECONDS)
    assert '<meta name="demo"' in page.text
    url = f"{filled.url('access')}/mail/mailbox"
    for headers, status in (({}, 200), ({"Via": "proxy"}, 404), ({"Host": "evil.example"}, 404)):
        assert requests.get(url, headers=headers, timeout=TIMEOUT_SECONDS).status_code == status


def test_every_role_can_be_tried_except_through_proxy(filled: ServiceProcess) -> None:
    url = f"{filled.url('access')}/demo-roles/sign-in"
    for role, unit in DEMO_ROLES:
        body = {"role": role, "unit": unit}
        assert requests.post(url, json=body, timeout=TIMEOUT_SECONDS).ok
    proxied = requests.post(url, json=body, headers={"Via": "proxy"}, timeout=TIMEOUT_SECONDS)
    assert proxied.status_code == 404


def test_first_day_shows_topics_and_invited_chair(filled: ServiceProcess) -> None:
    assert filled.call("GET", "campaign", "/conversations/topics").json()["items"]
    holders = filled.call("GET", "access", "/holders?unit=1082&role=chair").json()["items"]
    assert [holder["state"] for holder in holders] == ["passkey"]


def test_demo_refuses_installation_with_real_data(tmp_path: Path) -> None:
    person = {"unit": "1280", "name": "Ada Provsson", "phone": "0701740605"}
    stored = {
        "conversations": {"unit": "1280", "arena": "door", "held_on": "2024-05-06", "count": 1},
        "prospects": {**person, "source": "conversation", "consent_at": clock.now().isoformat()},
        "members": {**person, "source": "digital", "joined_on": "2024-05-06"},
    }
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        for kind, body in stored.items():
            service = "campaign" if kind == "conversations" else "membership"
            assert running.call("POST", service, f"/{kind}", body).ok
            result = fork_server.samtal(SMALL, tmp_path, running.env, ok=False)
            assert f"has real {kind}" in result.stderr
    assert f"SAMTAL_HOME={tmp_path}-demo make run" in result.stderr
    assert not (tmp_path / DEMO_FILE).exists()


def test_demo_refuses_postgresql(tmp_path: Path) -> None:
    real = {
        "SAMTAL_AMQP_URI": "amqp://127.0.0.1:1/",
        "SAMTAL_DATABASE_URL": "postgresql://127.0.0.1:1/{service}",
    }
    result = fork_server.samtal(SMALL, tmp_path, real, ok=False)
    assert "does not write to PostgreSQL" in result.stderr


def test_demo_refuses_port_of_another_web_server(tmp_path: Path) -> None:
    with HTTPServer(("127.0.0.1", 0), BaseHTTPRequestHandler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        address = f"127.0.0.1:{server.server_port}"
        env = {"SAMTAL_MEMBERSHIP_ADDRESS": address}
        result = fork_server.samtal(SMALL, tmp_path, env, ok=False)
        server.shutdown()
    assert result.stderr.startswith(f"Error: Another program answers at {address}. Stop it")


def test_demo_reports_unwritable_log_file(tmp_path: Path) -> None:
    # Use a directory, because file permissions would not stop root from writing.
    log = tmp_path / "samtal.log"
    log.mkdir()
    result = fork_server.samtal(SMALL, tmp_path, free_addresses(), ok=False)
    assert result.stderr.startswith(f"Error: Can't write to {log}: Is a directory. Remove it")


def test_demo_reports_why_services_failed_to_start(tmp_path: Path) -> None:
    # A table that is in the way makes the migration fail, which only the services find out.
    with closing(sqlite3.connect(tmp_path / "membership.db")) as database:
        database.execute("CREATE TABLE member (id)")
    result = fork_server.samtal(SMALL, tmp_path, free_addresses(), ok=False)
    assert "The services did not start" in result.stderr
    assert "OperationalError" in result.stderr
