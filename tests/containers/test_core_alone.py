"""Follows the documentation's section on trying the four core services without mail and access."""

import re
from collections.abc import Iterator

import pytest

from tests.containers.stack import Failed, Stack
from tests.support.process import PROJECT, eventually

pytestmark = [pytest.mark.timeout(1800), pytest.mark.extended, pytest.mark.servers("curl")]

PAGE = (PROJECT / "docs/compose-demo.md").read_text("utf-8")
SECTION = PAGE.partition("## Try the four core services alone")[2]
START, GET_TOKEN, WRITE, READ_COUNTERS, REMOVE = re.findall(r"```sh\n(.*?)```", SECTION, re.DOTALL)
COUNTER = re.compile(r'"value":(\d+)')
RUNNING = {"postgres", "rabbitmq", "gateway", "membership", "campaign", "training", "metrics"}


@pytest.fixture
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """A clone that has never run."""
    with Stack.cloned(tmp_path_factory.mktemp("core")) as stack:
        yield stack


def run_commands(stack: Stack, commands: str) -> str:
    """Run the commands as they are written, but on the test's port, and return their output."""
    return stack.run("bash", "-euc", commands.replace("http://localhost:8080", stack.url()))


def await_counters(stack: Stack, definitions: str, unit: str, expected: list[int]) -> None:
    commands = definitions + READ_COUNTERS.replace("unit=1280", f"unit={unit}")

    def read_counters() -> list[int]:
        # curl prints any answers that it has retried on the same line as the last answer.
        return [int(value) for value in COUNTER.findall(run_commands(stack, commands))]

    eventually(lambda: read_counters() == expected, f"{unit} has counted {expected}", 300)


def test_four_services_count_the_three_core_writes_without_mail_and_access(stack: Stack) -> None:
    run_commands(stack, START)
    assert set(stack.compose("ps", "--services", "--status", "running").split()) == RUNNING

    # Each block runs in a new shell, which needs the token and the function again.
    definitions = run_commands(stack, GET_TOKEN + "declare -p TOKEN; declare -f call")
    run_commands(stack, definitions + WRITE)
    for unit in ("1280", "skane", "SE"):
        await_counters(stack, definitions, unit, [1, 3, 1])

    with pytest.raises(Failed, match="not ok"):
        stack.samtal("doctor")

    run_commands(stack, REMOVE)
    assert stack.compose("ps", "--all", "--quiet").split() == []
