"""Follows docs/operating from a fresh clone, and types each block of commands as it is written."""

import re
from collections.abc import Iterator

import pytest
import requests

from tests.containers.machine import OPERATOR, SENDER, Machine
from tests.containers.stack import Stack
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
        # The command would read the logs from the pipe that carries the answers.
        before += [f"ID={request_id}", "exec </dev/null"]
    result = machine.type("\n".join([*before, block]), *answers)
    assert result.returncode == 0, result.stdout
    return result.stdout


@pytest.mark.parametrize("name", BLOCKS)
def test_block_succeeds_as_written(machine: Machine, name: str) -> None:
    type_block(machine, BLOCKS[name])


def test_register_survives_rotation_upgrade_and_restore(machine: Machine) -> None:
    assert "1 unchanged" in type_block(machine, BLOCKS["import-1"])
