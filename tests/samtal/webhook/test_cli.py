"""End-to-end tests of the `samtal webhook` commands."""

import signal
from collections.abc import Iterator
from pathlib import Path
from uuid import uuid4

import pytest

from tests.conftest import System
from tests.samtal import in_process
from tests.samtal.webhook.sample_site import Site, site
from tests.support import fork_server, process
from tests.support.process import eventually

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""

REFUSED = {
    "ftp://hooks.example/": "must begin with https://",
    "https://10.1.2.3/": "private network: to allow it, add 10.1.2.3 to SAMTAL_WEBHOOK_NETWORKS",
    "http://93.184.215.14/": "is a public host",
}


@pytest.fixture
def env(embedded: System) -> dict[str, str]:
    """The operator's environment variables, with webhooks to localhost allowed."""
    return {**embedded.running["campaign"].env, "SAMTAL_WEBHOOK_NETWORKS": "127.0.0.0/8"}


@pytest.fixture
def delivering(env: dict[str, str], tmp_path: Path) -> Iterator[None]:
    """Run `samtal webhook run` in the background during the test."""
    whole = process.environment(Path(env["SAMTAL_HOME"]), {}, env)
    with (tmp_path / "log").open("wb") as log:
        running = fork_server.fork(["webhook", "run"], whole, log.fileno(), log.fileno())
    yield
    running.send_signal(signal.SIGTERM)
    assert running.wait(90) == 0, (tmp_path / "log").read_text("utf-8")


@pytest.mark.long
def test_replay_delivers_event_to_webhook_again(
    embedded: System, env: dict[str, str], delivering: None, site: Site
) -> None:
    home = Path(env["SAMTAL_HOME"])

    def webhook(*arguments: str, ok: bool = True) -> str:
        result = in_process.samtal(["webhook", *arguments], home, env, ok=ok)
        return result.stdout + result.stderr

    def told() -> list[str]:
        return [event["data"]["conversation_id"] for event in site.events]

    head = embedded.call("GET", "campaign", "/events?after=0&limit=1").json()["head"]
    add = ("add", "atlas", site.url, "--events", "campaign.conversation_logged")
    site.secret = webhook(*add).strip()
    assert "exists already" in webhook(*add, ok=False)
    report = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2026-05-04"}
    assert embedded.call("POST", "campaign", "/conversations", report).status_code == 201
    eventually(lambda: told() == [report["id"]], "it is told", 90)
    # Replay from the earlier head position, because the feed also has events from other tests.
    webhook("replay", "atlas", "--after", str(head))
    eventually(lambda: told().count(report["id"]) == 2, "it is told again", 90)
    assert "atlas" in webhook("list")
    webhook("remove", "atlas")
    assert "There is no webhook" in webhook("remove", "atlas", ok=False)
    for url, why in REFUSED.items():
        assert why in webhook("add", "atlas", url, *add[3:], ok=False)
