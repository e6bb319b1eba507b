"""Crashes, restores, scales and rebuilds the installation that test_compose.py has used."""

import os
import shutil
import subprocess

import pytest

from tests.containers.stack import BRANCH, DAY, NAME, Caller, Stack, report
from tests.support.process import eventually

pytestmark = [pytest.mark.timeout(1800), pytest.mark.extended]
CRASHING = ("campaign", "metrics", "rabbitmq", "postgres", "gateway")


def test_counts_are_exact_after_any_container_crashes(stack: Stack, caller: Caller) -> None:
    total = caller.counted()
    for name in CRASHING:
        stack.crash(name)
        for _ in range(20):
            caller.log(report(3))
        total += 60
    caller.await_count(total)
    stack.up()


def test_broker_restart_restores_deleted_rpc_exchange(stack: Stack, caller: Caller) -> None:
    def calls_are_answered() -> bool:
        return bool(caller.get(f"/mail/week?unit={BRANCH}").json().get("missing") == [])

    delete = (
        "import os, pika; uri = open(os.environ['SAMTAL_AMQP_URI_FILE']).read().strip(); "
        "pika.BlockingConnection(pika.URLParameters(uri)).channel().exchange_delete('nameko-rpc')"
    )
    stack.compose("run", "--rm", "--no-deps", "migrate", "python", "-c", delete)
    assert not calls_are_answered()
    stack.compose("restart", "rabbitmq")
    stack.up()
    eventually(calls_are_answered, "the services answer each other's calls")


def test_data_survives_compose_down_and_up(stack: Stack, caller: Caller) -> None:
    eventually(lambda: caller.get("/metrics/freshness").json().get("current"), "all is counted")
    total = caller.counted() + 7
    caller.log(report(7))
    caller.await_count(total)
    stack.compose("down")
    stack.up()
    assert caller.counted() == total
    assert "Samtal is ready" in stack.compose("logs", "ready")


def test_lost_key_file_is_put_back_unchanged(stack: Stack) -> None:
    file = stack.folder / "secrets/samtal.env"
    text = file.read_text("utf-8")
    shutil.rmtree(file.parent)
    stack.compose("run", "--rm", "secrets")
    assert file.read_text("utf-8") == text


def test_backup_replaces_later_data_but_gives_no_role_back(stack: Stack, caller: Caller) -> None:
    def post(path: str, body: object) -> str:
        response = caller.post(f"/membership{path}", body)
        assert response.ok, response.text
        return str(response.json()["id"])

    member = {"unit": BRANCH, "source": "digital", "joined_on": DAY}
    registrar_id = post("/members", member | {"name": "Petra Ek"})
    expelled_id = post("/members", member | {"name": "Bo Berg"})
    role = {"member_id": registrar_id, "unit": BRANCH, "role": "registrar", "started_on": DAY}
    role_id = post("/roles", role)
    total = caller.counted() + 7
    caller.log(report(7))
    stack.samtal("backup", "backups/night.backup")
    caller.log(report(5))
    post(f"/roles/{role_id}/end", {"ended_on": DAY})
    post(f"/members/{expelled_id}/leave", {"left_on": DAY, "reason": "exclusion"})
    stack.compose("down")
    stack.up("postgres", "rabbitmq")
    output = stack.samtal("restore", "--replace", "backups/night.backup")
    assert "  memberships ended: 1\n  roles ended: 1\n" in output
    assert "The restore is complete" in output
    stack.up()
    caller.await_count(total)
    [held_role] = caller.get(f"/membership/roles?unit=SE&member_id={registrar_id}").json()["items"]
    assert held_role["ended_on"] == DAY
    assert caller.get(f"/membership/members/{expelled_id}").json()["status"] == "left"


def test_new_machine_is_restored_from_backup_and_key_file(stack: Stack, caller: Caller) -> None:
    member = {"name": "Ida Alm", "phone": "0701740606", "unit": BRANCH, "source": "digital"}
    joined = caller.post("/membership/members", {**member, "joined_on": DAY})
    assert joined.ok, joined.text
    total = caller.counted() + 7
    caller.log(report(7))
    stack.samtal("backup", "backups/last.backup")
    saved = {
        name: (stack.folder / name).read_bytes()
        for name in ("secrets/samtal.env", "backups/last.backup")
    }
    stack.compose("down", "--volumes")
    shutil.rmtree(stack.folder)
    stack.folder.mkdir()
    stack.copy()
    for name, content in saved.items():
        (stack.folder / name).parent.mkdir()
        (stack.folder / name).write_bytes(content)
    stack.up("postgres", "rabbitmq")
    stack.samtal("restore", "backups/last.backup")
    stack.up()
    caller.await_count(total)
    address = f"{caller.gateway}/membership/members/{joined.json()['id']}/export"
    assert "Ida Alm" in stack.http.get(address, headers={"X-Purpose": "Request"}, timeout=60).text


def test_events_are_counted_once_with_two_replicas(stack: Stack, caller: Caller) -> None:
    stack.up("--scale", "campaign=2", "--scale", "metrics=2")
    total = caller.counted()
    for _ in range(100):
        caller.log(report())
    # Scale down under load. The remaining replica must take over the unacknowledged events.
    stack.up("--no-deps", "--scale", "campaign=1", "--scale", "metrics=1", "campaign", "metrics")
    caller.await_count(total + 100)


def test_gateway_returns_503_for_stopped_service(stack: Stack, caller: Caller) -> None:
    stack.compose("stop", "training")
    response = caller.get("/training/health/live")
    assert response.status_code == 503
    assert response.headers["Retry-After"] == "1"
    stack.up("--no-deps", "training")
    eventually(lambda: caller.get("/training/health/live").ok, "the gateway finds it again")


def test_code_change_rebuilds_only_one_image_layer(stack: Stack) -> None:
    def layers() -> list[str]:
        command = ["docker", "image", "inspect", f"{NAME}:local", "--format", "{{.RootFS.Layers}}"]
        result = subprocess.run(command, capture_output=True, text=True, check=True, env=os.environ)
        return result.stdout.strip("[]\n").split()

    before = set(layers())
    with (stack.folder / "samtal" / "main.py").open("a", encoding="utf-8") as code:
        code.write("# Changed.\n")
    stack.run("scripts/compose", "build")
    assert len(before - set(layers())) == 1
