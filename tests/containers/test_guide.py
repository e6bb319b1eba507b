"""Follows docs/operating from a fresh clone, and types each block of commands as it is written."""

import re
from collections.abc import Iterator
from typing import Any

import pytest
import requests

from tests.containers.machine import OPERATOR, SENDER, Machine
from tests.containers.stack import BRANCH, Stack, report
from tests.servers.smtp import PASSWORD, USER
from tests.support.operating_guide import FOLDER, shell_blocks
from tests.support.process import eventually

pytestmark = [pytest.mark.timeout(1800), pytest.mark.extended]

BLOCKS = {name: block for name, block in shell_blocks().items() if "scripts/rehearse" not in block}
"""The guide's commands, except those of the rehearsal, which test_story.py follows."""
CHAIR = ("Petra Partsson", "petra@example.org")


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """A clone that has never run, with a remote to fetch from and the guide's example of a file."""
    with Stack.cloned(tmp_path_factory.mktemp("guide")) as stack:
        stack.add_remote()
        register, *_ = re.findall(r"```csv\n([^`]*)", (FOLDER / "import.md").read_text("utf-8"))
        (stack.folder / "register.csv").write_text(register, "utf-8")
        yield stack


def post(machine: Machine, path: str, body: object) -> Any:
    machine.stack.authorise()
    root = str(machine.authority.root)
    response = machine.stack.http.post(machine.site + path, json=body, verify=root, timeout=60)
    assert response.ok, response.text
    return response.json()


def prepare_completions(machine: Machine, block: str) -> None:
    """Plan the course session that the block names, and list the register's member in its file."""
    [(session_id, day)] = re.findall(r"--session (\S+) --on (\S+)", block)
    course = post(machine, "/training/courses", {"kind": "member_education", "title": "Grundkurs"})
    plan = {"id": session_id, "course_id": course["id"], "unit": BRANCH, "starts_on": day}
    post(machine, "/training/sessions", plan | {"mode": "physical", "open": False})
    (machine.stack.folder / "participants.csv").write_text("member_number\n7003\n", "utf-8")


def type_block(machine: Machine, block: str) -> str:
    """Run the commands with what the guide leaves to the operator, and return their output."""
    before = ["set -eo pipefail", f"cd {machine.stack.folder}"]
    answers: tuple[str, ...] = ()
    if "scripts/install" in block:
        relay = (f"{machine.relay.host}:{machine.relay.port}", USER, PASSWORD, SENDER, OPERATOR)
        answers = (machine.site, "", *relay, *CHAIR, "Stockholm")
    if "samtal setup" in block:
        answers = (*CHAIR, "yes")
    if "samtal doctor" in block:
        eventually(lambda: machine.health() == 200, "the watcher has reported", 300)
    if "scripts/upgrade" in block and "--rollback" not in block:
        machine.stack.publish({"NEWS": block})
        # The guide's one exception: where the tests run, the base images may be stand-ins.
        block = block.replace("scripts/upgrade", "scripts/upgrade --no-pull")
    if "$ID" in block:
        address = f"{machine.site}/metrics/goals"
        root = str(machine.authority.root)
        request_id = requests.get(address, verify=root, timeout=60).headers["X-Request-Id"]
        before.append(f"ID={request_id}")
    if "samtal logs follow" in block:
        # The command would read the logs from the pipe that carries the answers.
        before.append("exec </dev/null")
    if "logs follow 1280" in block:
        post(machine, "/campaign/conversations", report(count=12))
    if "$URL" in block:
        before += [f"URL={machine.site}", f"export CURL_CA_BUNDLE={machine.authority.root}"]
    if "import completions" in block:
        prepare_completions(machine, block)
    result = machine.type("\n".join([*before, block]), *answers)
    assert result.returncode == 0, result.stdout
    return result.stdout


@pytest.mark.parametrize("name", BLOCKS)
def test_block_succeeds_as_written(machine: Machine, name: str) -> None:
    type_block(machine, BLOCKS[name])


def test_register_survives_rotation_upgrade_and_restore(machine: Machine) -> None:
    assert "1 unchanged" in type_block(machine, BLOCKS["import-1"])
