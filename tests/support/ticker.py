"""Runs the examples of a system that uses the broker, with the settings that it was given."""

import json
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

import requests

from tests.support.process import PROJECT, eventually
from tests.support.rpc import stock_proxy

EXAMPLES = PROJECT / "examples"


def read_settings(printed: str) -> dict[str, str]:
    """Parse the output of `samtal subscriber add`."""
    return dict(line.split("=", 1) for line in printed.splitlines() if "=" in line)


def request_token(settings: Mapping[str, str]) -> requests.Response:
    client = (settings["CLIENT_ID"], settings["CLIENT_SECRET"])
    grant = {"grant_type": "client_credentials"}
    return requests.post(settings["TOKEN_URL"], grant, auth=client, timeout=60)


@contextmanager
def running(
    command: Sequence[str | Path], folder: Path, settings: Mapping[str, str]
) -> Iterator[Callable[[], str]]:
    """Run a program, and yield a function that returns its output, or fails if it has ended."""
    log = folder / "log"

    def read_output() -> str:
        assert process.poll() is None, log.read_text("utf-8")
        return log.read_text("utf-8")

    with log.open("wb") as file:
        process = subprocess.Popen(command, cwd=folder, env=settings, stdout=file, stderr=file)
    try:
        yield read_output
    finally:
        process.kill()
        process.wait()


def check_ticker(folder: Path, settings: Mapping[str, str], report: Callable[[], object]) -> None:
    """Start the example with `nameko run`. `report` must log three conversations in Malmö."""
    ticker = EXAMPLES / "ticker"
    command = [Path(sys.executable).with_name("nameko"), "run", "--config", ticker / "config.yaml"]
    environment = {**settings, "PYTHONPATH": str(ticker), "PYTHONUTF8": "1"}
    with running([*command, "ticker"], folder, environment) as read_output:
        eventually(lambda: "Connected to" in read_output(), "the service starts")

        def is_announced() -> bool:
            report()
            return "3 conversations in Malmö\n" in read_output()

        # nameko binds its queues after that line, so the first reports may miss them.
        eventually(is_announced, "it handles our event, calls us and handles its own event")
        with stock_proxy(settings["AMQP_URI"], None, settings["RPC_EXCHANGE"]) as rpc:
            assert rpc.ticker.describe("1280", 5) == "5 conversations in Malmö"
            eventually(lambda: rpc.ticker.total() == count_in_feed(settings), "its total is right")


def count_in_feed(settings: Mapping[str, str]) -> int:
    """Return the number of conversations that have been logged and not voided."""
    headers = {"Authorization": f"Bearer {request_token(settings).json()['access_token']}"}
    feed = requests.get(f"{settings['CAMPAIGN_URL']}/events.jsonl", headers=headers, timeout=60)
    return sum(
        event["data"]["count"] * (-1 if "voided" in event["type"] else 1)
        for event in map(json.loads, feed.iter_lines())
    )
