"""Runs the examples in the guide for callers, with the restricted broker user that it creates."""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.conftest import System
from tests.samtal import in_process
from tests.servers import RabbitServer
from tests.support.calling_guide import examples
from tests.support.process import PROJECT, eventually


def output_of(command: list[str], folder: Path, env: dict[str, str]) -> str:
    result = subprocess.run(
        command, cwd=folder, env=env, capture_output=True, text=True, timeout=100, check=False
    )
    assert result.returncode == 0, result.stderr
    return result.stdout.strip()


@pytest.fixture
def ticker(real: System, broker: RabbitServer, tmp_path: Path) -> Iterator[dict[str, str]]:
    """Run the guide's shell commands, and yield the environment that they give the caller."""
    path = {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
    operator = {**real.running["campaign"].env, **path, "SAMTAL_BROKER_API": broker.api}
    script, output = examples("sh")
    try:
        assert re.fullmatch(output, output_of(["bash", "-euc", script], tmp_path, operator))
        lines = (tmp_path / "ticker.env").read_text("utf-8").splitlines()
        yield dict(line.split("=", 1) for line in lines)
    finally:
        in_process.samtal(["subscriber", "remove", "ticker", "--yes"], tmp_path, operator)


def test_guide_examples_print_documented_output(ticker: dict[str, str], tmp_path: Path) -> None:
    assert ticker["AMQP_URI"].startswith("amqp://ticker:")
    script, output = examples("python")
    printed = output_of([sys.executable, "-c", script], tmp_path, ticker)
    assert re.fullmatch(output, printed), printed

    log = tmp_path / "log"
    with log.open("wb") as file:
        command = [sys.executable, PROJECT / "examples" / "calling_back.py"]
        service = subprocess.Popen(command, env=ticker, stdout=file, stderr=file)
    try:
        line = "3 conversations in Malmö\n"
        eventually(lambda: line in log.read_text("utf-8") or service.poll(), "it called back")
        assert line in log.read_text("utf-8")
    finally:
        service.kill()
        service.wait()
