"""End-to-end tests of the `samtal demo` command."""

import shutil
import signal
import sqlite3
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import closing
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest
import requests

from infra import clock
from infra.config import SERVICES
from samtal.demo import mailings, state
from tests import fork_server, process
from tests.process import ORGANISATION, TIMEOUT_SECONDS, Running, eventually
from tests.servers import free_ports

SMALL = ["demo", "--scale", "0.002"]
PLAYED = (
    "member_joined",
    "member_left",
    "conversation_logged",
    "obligation_opened",
    "obligation_met",
)
AS_PLAYED = "The board shows every number that was played, in every unit."
PARTY_AS_PLAYED = "The board shows every number that was played, for the whole party."


def free_addresses() -> dict[str, str]:
    """Return environment variables that give each service a free port."""
    ports = zip(SERVICES, free_ports(len(SERVICES)), strict=True)
    return {f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{port}" for name, port in ports}


@pytest.fixture
def addresses() -> dict[str, str]:
    return free_addresses()


def serve_and_stop(home: Path, number: signal.Signals) -> str:
    """Run the demo until it is serving, stop it with the signal and return its output."""
    output, addresses = home / "output", free_addresses()
    with output.open("wb") as file:
        demo = subprocess.Popen(
            [sys.executable, "-m", "samtal", *SMALL],
            env=process.environment(home, {}, addresses),
            cwd=process.PROJECT,
            stdout=file,
            stderr=file,
        )
    try:
        eventually(lambda: b"Serving" in output.read_bytes(), "the demo serves")
        address = addresses["SAMTAL_METRICS_ADDRESS"]
        assert requests.get(f"http://{address}/health/ready", timeout=TIMEOUT_SECONDS).ok
        demo.send_signal(number)
        assert demo.wait(30) == 0
        with pytest.raises(requests.ConnectionError):
            requests.get(f"http://{address}/health/live", timeout=5)
    finally:
        demo.kill()
    return output.read_text("utf-8")


@pytest.fixture(scope="module")
def first_run(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The SAMTAL_HOME folder left by one completed demo run. Tests work on copies."""
    home = tmp_path_factory.mktemp("first_run")
    assert PARTY_AS_PLAYED in serve_and_stop(home, signal.SIGINT)
    return home


@pytest.fixture(scope="module")
def played(first_run: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """Running services that already contain the demo data."""
    home = shutil.copytree(first_run, tmp_path_factory.mktemp("played"), dirs_exist_ok=True)
    running = fork_server.start(SERVICES, home)
    yield running
    running.close()


def home_of(running: Running) -> Path:
    return Path(running.env["SAMTAL_HOME"])


@pytest.mark.long
def test_exit_option_stops_services_after_demo(
    tmp_path: Path, addresses: Mapping[str, str]
) -> None:
    for _ in range(2):
        result = fork_server.samtal([*SMALL, "--exit"], tmp_path, addresses)
        assert AS_PLAYED in result.stdout
        assert "at 0.2 % scale" in result.stdout
        with pytest.raises(requests.ConnectionError):
            requests.get(f"http://{addresses['SAMTAL_METRICS_ADDRESS']}/health/live", timeout=5)


@pytest.mark.long
def test_restarted_demo_keeps_running_until_sigterm(first_run: Path, tmp_path: Path) -> None:
    shutil.copytree(first_run, tmp_path, dirs_exist_ok=True)
    assert "Members recruited" in serve_and_stop(tmp_path, signal.SIGTERM)


def facts(played: Running) -> Counter[str]:
    """Count the demo's published events by type.

    Event types that scheduled jobs also publish are left out.
    """
    result: Counter[str] = Counter()
    for service in ("membership", "campaign", "training"):
        page = played.call("GET", service, "/events?limit=5000").json()
        assert page["head"] < 5000
        result.update(item["type"].split(".")[1] for item in page["items"])
    return Counter({name: result[name] for name in PLAYED})


def test_second_run_publishes_no_new_events(played: Running) -> None:
    before = facts(played)
    assert all(before.values())
    assert AS_PLAYED in fork_server.samtal([*SMALL, "--exit"], home_of(played), played.env).stdout
    assert facts(played) == before


def test_goals_are_not_verified_again_if_demo_is_already_running(played: Running) -> None:
    output = fork_server.samtal(SMALL, home_of(played), played.env).stdout
    assert "Members recruited" in output
    assert "Samtal was running already" in output
    assert "every number" not in output


def test_second_run_keeps_manually_changed_targets(played: Running) -> None:
    year = clock.today().year

    def given(unit: str) -> dict[str, float]:
        path = f"/goals/members_recruited/breakdown?unit={unit}&year={year}"
        result = played.call("GET", "metrics", path).json()
        assert result["remainder"]["target"] == 0
        return {child["unit"]: child["target"] or 0 for child in result["children"]}

    assert sum(given("SE").values()) == 20
    assert sum(given("skane").values()) == given("SE")["skane"] > 1
    by_hand = {"target": 1}
    assert played.call("PUT", "metrics", f"/targets/members_recruited/{year}/skane", by_hand).ok
    fork_server.samtal([*SMALL, "--exit"], home_of(played), played.env)
    assert given_to(played, "skane", year) == 1


def test_next_years_target_has_the_demos_scale(played: Running) -> None:
    year = clock.today().year
    assert given_to(played, "SE", year + 1) == given_to(played, "SE", year)


def given_to(played: Running, unit: str, year: int) -> float:
    path = f"/goals/members_recruited?unit={unit}&year={year}"
    return float(played.call("GET", "metrics", path).json()["target"])


def test_different_seed_is_refused(played: Running) -> None:
    arguments = [*SMALL, "--seed", "2", "--exit"]
    result = fork_server.samtal(arguments, home_of(played), played.env, ok=False)
    assert "seed 1 already" in result.stderr


@pytest.mark.long
def test_demo_fails_if_counters_differ_from_expected(played: Running) -> None:
    year = clock.today().year - 1
    body = {"unit": "1280", "arena": "door", "held_on": f"{year}-01-15", "count": 3}
    logged = played.call("POST", "campaign", "/conversations", body).json()
    result = fork_server.samtal([*SMALL, "--exit"], home_of(played), played.env, ok=False)
    assert result.returncode == 1
    for unit in ("SE", "skane"):
        assert f"{unit} {year} conversations, door:" in result.stderr
    assert f"1280 {year} conversations:" in result.stderr
    played.call("POST", "campaign", f"/conversations/{logged['id']}/void", {})
    fork_server.samtal([*SMALL, "--exit"], home_of(played), played.env)


@pytest.mark.long
def test_demo_verifies_party_totals_even_without_exit_option(tmp_path: Path) -> None:
    running = fork_server.start(SERVICES, tmp_path)
    year = clock.today().year - 1
    body = {"unit": "1280", "arena": "door", "held_on": f"{year}-01-15", "count": 3}
    # Simulate an interrupted first run.
    state.load(tmp_path, 0.002, None, clock.today(), empty=True)
    try:
        eventually(lambda: running.call("POST", "campaign", "/conversations", body).ok, "logged")
        result = fork_server.samtal(SMALL, tmp_path, running.env, ok=False)
    finally:
        running.close()
    assert f"SE {year} conversations, door:" in result.stderr


def test_demo_refuses_installation_with_real_member(tmp_path: Path) -> None:
    running = fork_server.start(SERVICES, tmp_path)
    body = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital", "name": "Ada Provsson"}
    try:
        assert running.call("POST", "membership", "/members", body).status_code == 201
        result = fork_server.samtal(SMALL, tmp_path, running.env, ok=False)
        assert len(running.call("GET", "membership", "/members").json()["items"]) == 1
        assert running.call("GET", "access", "/trials").json()["roles"] == []
    finally:
        running.close()
    assert "has real members" in result.stderr
    assert f"SAMTAL_HOME={tmp_path}-demo make run" in result.stderr


def test_demo_refuses_installation_with_real_prospect(tmp_path: Path) -> None:
    body = {"unit": "1280", "source": "conversation", "name": "Ada Provsson", "phone": "0701740605"}
    body |= {"consent_at": clock.now().isoformat()}
    with closing(fork_server.start(SERVICES, tmp_path)) as running:
        prospect = running.call("POST", "membership", "/prospects", body)
        assert prospect.ok, prospect.text
        path = f"/prospects/{prospect.json()['id']}/asks"
        refusal = {"asked_on": str(clock.today()), "by": "v-1", "answer": "declined"}
        declined = running.call("POST", "membership", path, refusal)
        assert declined.ok, declined.text
        result = fork_server.samtal(SMALL, tmp_path, running.env, ok=False)
    assert "has real prospects" in result.stderr


def test_demo_refuses_postgresql(tmp_path: Path) -> None:
    real = {
        "SAMTAL_AMQP_URI": "amqp://127.0.0.1:1/",
        "SAMTAL_DATABASE_URL": "postgresql://127.0.0.1:1/{service}",
    }
    result = fork_server.samtal(SMALL, tmp_path, real, ok=False)
    assert "does not play into PostgreSQL" in result.stderr


@pytest.mark.parametrize("kind", ["members", "conversations", "completions", "units"])
def test_import_into_demo_is_refused(played: Running, tmp_path: Path, kind: str) -> None:
    file = tmp_path / "members.csv"
    file.write_text("Medlemsnr;Namn;Kommunkod;Medlem sedan\n7001;Ada Provsson;1280;2024-05-06\n")
    result = fork_server.samtal(["import", kind, str(file)], home_of(played), played.env, ok=False)
    assert "has the demo" in result.stderr
    assert f"export SAMTAL_HOME={home_of(played)}-real" in result.stderr


def test_running_demo_rejects_import_started_from_another_folder(
    played: Running, tmp_path: Path
) -> None:
    env = {**played.env, "SAMTAL_HOME": str(tmp_path)}
    result = fork_server.samtal(["import", "units", str(ORGANISATION)], tmp_path, env, ok=False)
    assert "has the demo" in result.stderr
    assert f"export SAMTAL_HOME={tmp_path}\n" in result.stderr


def test_demo_mailbox_has_mailing_and_welcome(played: Running) -> None:
    def find(search: str) -> list[dict[str, Any]]:
        return list(played.call("GET", "mail", f"/mailbox?search={search}").json()["items"])

    mailing, *_ = eventually(partial(find, mailings.SUBJECT), "the mailing has arrived")
    assert mailings.TEXT in mailing["text"]
    welcome, *_ = eventually(partial(find, "Välkommen till"), "a welcome has arrived")
    assert "/me/introduction" in welcome["text"]
    page = requests.get(f"{played.url('access')}/mailbox", timeout=TIMEOUT_SECONDS)
    assert '<meta name="demo"' in page.text
    url = f"{played.url('access')}/mail/mailbox"
    for headers, status in (({}, 200), ({"Via": "proxy"}, 404), ({"Host": "evil.example"}, 404)):
        assert requests.get(url, headers=headers, timeout=TIMEOUT_SECONDS).status_code == status


def test_demo_has_closed_consultation_with_result(played: Running) -> None:
    (closed,) = played.call("GET", "campaign", "/consultations?status=closed").json()["items"]
    results = played.call("GET", "campaign", f"/consultations/{closed['id']}/results").json()
    assert results["is_final"]
    assert sum(results["counts"]) == results["answers"] > 0


def test_trials_open_in_branch_whose_officers_hold_posts(played: Running) -> None:
    trials = played.call("GET", "access", "/trials").json()["roles"]
    assert [each["unit"] for each in trials] == [*["1293"] * 8, "skane", "SE"]
    for unit, vacant in (("1293", []), ("1293-sosdala", ["welcome_officer"])):
        need = played.call("GET", "membership", f"/units/{unit}/support-need").json()
        assert need["vacancies"] == vacant
    for trial in trials:
        body = {"role": trial["role"], "unit": trial["unit"]}
        assert played.call("POST", "access", "/trials/begin", body).ok


def test_setup_refuses_the_demo(played: Running) -> None:
    home = Path(played.env["SAMTAL_HOME"])
    assert "has the demo" in fork_server.samtal(["setup"], home, played.env, ok=False).stderr


@pytest.mark.parametrize(
    "header",
    ["Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Via"],
)
def test_proxied_request_cannot_start_trial_session(played: Running, header: str) -> None:
    url, body = f"{played.url('access')}/trials/begin", {"role": "chair", "unit": "SE"}
    assert played.http.post(url, json=body, timeout=TIMEOUT_SECONDS).ok
    forwarded = played.http.post(
        url, json=body, headers={header: "192.0.2.1"}, timeout=TIMEOUT_SECONDS
    )
    assert forwarded.status_code == 404


def test_demo_refuses_port_used_by_another_installation(
    tmp_path: Path, addresses: Mapping[str, str], played: Running
) -> None:
    used_address = {"SAMTAL_METRICS_ADDRESS": f"127.0.0.1:{played.ports['metrics']}"}
    result = fork_server.samtal(
        [*SMALL, "--exit"], tmp_path, {**addresses, **used_address}, ok=False
    )
    assert f"can't listen on {used_address['SAMTAL_METRICS_ADDRESS']} (metrics)" in result.stderr


@pytest.mark.parametrize("status", [200, 401, 403, 404])
def test_demo_fails_if_another_web_server_uses_port(tmp_path: Path, status: int) -> None:
    class Page(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(status)
            self.end_headers()
            self.wfile.write(b"<html></html>")

    with HTTPServer(("127.0.0.1", 0), Page) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        address = f"127.0.0.1:{server.server_port}"
        result = fork_server.samtal(
            SMALL, tmp_path, {"SAMTAL_MEMBERSHIP_ADDRESS": address}, ok=False
        )
        server.shutdown()
    assert result.stderr.startswith(f"Error: Another program answers at {address}. Stop it")


def test_demo_reports_unwritable_log_file(tmp_path: Path, addresses: Mapping[str, str]) -> None:
    # Use a directory, because file permissions would not stop root from writing.
    log = tmp_path / "samtal.log"
    log.mkdir()
    result = fork_server.samtal(SMALL, tmp_path, addresses, ok=False)
    assert result.stderr.startswith(f"Error: Can't write to {log}: Is a directory. Remove it")


@pytest.mark.long
def test_demo_reports_why_services_failed_to_start(
    tmp_path: Path, addresses: Mapping[str, str]
) -> None:
    (tmp_path / "membership.db").write_bytes(b"no database" * 1000)
    result = fork_server.samtal([*SMALL, "--exit"], tmp_path, addresses, ok=False)
    assert "membership.db: file is not a database" in result.stderr

    # A table that is in the way makes the migration fail, which only the services find out.
    (tmp_path / "membership.db").unlink()
    with closing(sqlite3.connect(tmp_path / "membership.db")) as database:
        database.execute("CREATE TABLE member (id)")
    result = fork_server.samtal([*SMALL, "--exit"], tmp_path, addresses, ok=False)
    assert "The services did not start" in result.stderr
    assert "OperationalError" in result.stderr
