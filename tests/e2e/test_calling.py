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
from tests.support.ticker import check_ticker, read_settings, request_token

pytestmark = [pytest.mark.servers("curl"), pytest.mark.extended]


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
        yield read_settings((tmp_path / "ticker.env").read_text("utf-8"))
    finally:
        in_process.samtal(["subscriber", "remove", "ticker", "--yes"], tmp_path, operator)


def test_guide_examples_print_documented_output(ticker: dict[str, str], tmp_path: Path) -> None:
    assert ticker["AMQP_URI"].startswith("amqp://ticker:")
    script, output = examples("python")
    token = {"TOKEN": request_token(ticker).json()["access_token"]}
    printed = output_of([sys.executable, "-c", script], tmp_path, ticker | token)
    assert re.fullmatch(output, printed), printed


def test_stock_nameko_service_works_with_one_user(
    ticker: dict[str, str], real: System, tmp_path: Path
) -> None:
    report = {"unit": "1280", "arena": "door", "held_on": "2026-05-01", "count": 3}
    mistake = real.call("POST", "campaign", "/conversations", {**report, "count": 30}).json()
    assert real.call("POST", "campaign", f"/conversations/{mistake['id']}/void", {}).ok
    check_ticker(tmp_path, ticker, lambda: real.call("POST", "campaign", "/conversations", report))
