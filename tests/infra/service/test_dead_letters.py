"""Tests the HTTP routes that list, retry and discard dead letters."""

import json
from base64 import b64decode
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.config import SERVICES
from tests.conftest import System
from tests.servers import PostgresServer, RabbitServer
from tests.support import fork_server, poison
from tests.support.poison import LOGGED
from tests.support.process import SHARED, eventually

pytestmark = pytest.mark.slow

UNIT = "2584"
WRONG = {"unit": UNIT, "held_on": "2026-03-03", "count": "many"}


@dataclass
class PoisonedSystem:
    """A running system, with helpers that create and inspect dead letters."""

    system: System
    offer: Callable[[dict[str, Any]], None]
    closed: Callable[[], AbstractContextManager[None]]

    def call(
        self, method: str, path: str, body: object = None, service: str = "metrics"
    ) -> requests.Response:
        return self.system.call(method, service, f"/dead-letters{path}", body)

    def dead_letters(self, query: str = "") -> list[dict[str, Any]]:
        """Return the dead letters of the metrics service."""
        result: list[dict[str, Any]] = self.call("GET", query).json()["items"]
        return result

    def shown(self, dead_letter: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = self.call("GET", f"/{dead_letter['id']}").json()
        return result

    def only_dead_letter(self) -> dict[str, Any]:
        """Wait for exactly one dead letter and return it."""
        (dead_letter,) = eventually(self.dead_letters, "there is a dead letter")
        result: dict[str, Any] = dead_letter
        return result

    def report(self) -> None:
        """Report three conversations for the test branch."""
        report = {"id": str(uuid4()), "unit": UNIT, "arena": "door", "count": 3}
        body = {**report, "held_on": "2026-03-03"}
        assert self.system.call("POST", "campaign", "/conversations", body).status_code == 201

    def conversations(self) -> int:
        path = f"/goals/conversations?unit={UNIT}&year=2026"
        value: int = self.system.call("GET", "metrics", path).json()["value"]
        return value


@pytest.fixture(scope="module")
def own(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PoisonedSystem]:
    """A dedicated embedded instance, because these tests put invalid events in its feed."""
    home = tmp_path_factory.mktemp("poisoned")
    running = fork_server.start(SERVICES, home, SHARED)
    system = System(dict.fromkeys(SERVICES, running), "embedded")
    closed = partial(poison.failing_counters_on_sqlite, home, UNIT)
    yield PoisonedSystem(system, partial(poison.insert_into_outbox, home), closed)
    system.running["metrics"].close()


@pytest.fixture
def shared(real: System, broker: RabbitServer, databases: PostgresServer) -> PoisonedSystem:
    """The shared system on RabbitMQ and PostgreSQL.

    Invalid events are published directly to the broker. This keeps them out of the event feed,
    which other tests read.
    """

    def offer(event: dict[str, Any]) -> None:
        body = json.dumps({**event, "position": 2**40, "epoch": "none"}).encode()
        poison.publish_to_exchange(broker.uri, body)

    return PoisonedSystem(
        real, offer, partial(poison.failing_counters_on_postgresql, databases, UNIT)
    )


@pytest.fixture(params=["own", pytest.param("shared", id="real", marks=pytest.mark.extended)])
def poisoned(request: pytest.FixtureRequest) -> Iterator[PoisonedSystem]:
    """Runs the test in each mode, and discards all dead letters afterwards."""
    result: PoisonedSystem = request.getfixturevalue(request.param)
    yield result
    result.call("POST", "/discard", {"all": True})


def test_failed_event_is_counted_once_after_successful_retry(
    poisoned: PoisonedSystem,
) -> None:
    before = poisoned.conversations()
    with poisoned.closed():
        poisoned.report()
        dead_letter = poisoned.only_dead_letter()
        assert dead_letter["type"] == LOGGED
        assert dead_letter["subscription"] == "metrics"
        assert "called from services.metrics." in dead_letter["error"]
        assert poison.CLOSED not in dead_letter["error"]
        assert poisoned.call("POST", "/retry", {"ids": [dead_letter["id"]]}).json() == {
            "retried": 1
        }
        again = poisoned.only_dead_letter()
        assert again["attempts"] > dead_letter["attempts"]
        assert again["first_failed_at"] == dead_letter["first_failed_at"] < again["failed_at"]
        assert "Traceback" not in str(poisoned.shown(dead_letter))
    assert poisoned.conversations() == before
    for _ in range(3):
        assert poisoned.call("POST", "/retry", {"type": LOGGED}).status_code == 200
        assert poisoned.dead_letters() == []
        assert poisoned.conversations() == before + 3
    assert poisoned.call("POST", "/retry", {"all": True}).json() == {"retried": 0}
    assert poisoned.call("GET", f"/{dead_letter['id']}").status_code == 404


@pytest.mark.parametrize("poisoned", ["own"], indirect=True)
def test_settle_fails_with_the_error_of_a_dead_letter(poisoned: PoisonedSystem) -> None:
    poisoned.offer(poison.event(**WRONG))
    error = poisoned.only_dead_letter()["error"]

    with pytest.raises(AssertionError, match="metrics has dead letters") as failure:
        poisoned.system.settle()

    assert f"{LOGGED}: {error}" in str(failure.value)


def test_invalid_event_stays_a_dead_letter_until_discarded(poisoned: PoisonedSystem) -> None:
    event = poison.event(**WRONG)
    poisoned.offer(event)
    dead_letter = poisoned.only_dead_letter()
    assert dead_letter["exhausted"]
    assert dead_letter["retry_at"] is None
    assert dead_letter["type"] == LOGGED
    assert dead_letter["attempts"] == 1
    assert poisoned.dead_letters("?exhausted=true&type=" + LOGGED) == [dead_letter]
    assert (
        poisoned.dead_letters("?exhausted=false")
        == poisoned.dead_letters("?type=campaign.nothing.v1")
        == []
    )
    shown = poisoned.shown(dead_letter)
    assert not shown["body_is_base64"]
    assert json.loads(shown["body"])["data"] == WRONG
    freshness = poisoned.system.call("GET", "metrics", "/freshness").json()
    assert freshness["dead_letters"] == 1
    assert freshness["exhausted"] == 1
    assert poisoned.call("POST", "/retry", {"all": True}).json() == {"retried": 1}
    assert poisoned.only_dead_letter()["attempts"] == 2
    assert poisoned.only_dead_letter()["exhausted"] is True
    for expected in (1, 0):
        response = poisoned.call("POST", "/discard", {"ids": [dead_letter["id"]]})
        assert response.json() == {"discarded": expected, "kept": 0}
    assert poisoned.dead_letters() == []


def test_discarding_is_logged_without_the_message_body(poisoned: PoisonedSystem) -> None:
    poisoned.offer(poison.event(**WRONG, note="nobody may read this"))
    poisoned.only_dead_letter()
    poisoned.call("POST", "/discard", {"type": LOGGED})
    log = poisoned.system.running["metrics"].log.read_text(encoding="utf-8")
    lines = [json.loads(line) for line in log.splitlines() if "dead_letters_discarded" in line]
    logged = {name: lines[-1][name] for name in ("count", "subscription", "caller")}
    assert logged == {"count": 1, "subscription": "metrics", "caller": "test"}
    assert "nobody may read this" not in log


@pytest.mark.parametrize("verb", ["retry", "discard"])
@pytest.mark.parametrize(
    ("body", "fields"),
    [
        ({}, {"ids", "type", "all"}),
        ({"type": LOGGED, "all": True}, {"type", "all"}),
        ({"ids": [str(uuid4())], "type": LOGGED}, {"ids", "type"}),
        ({"all": False}, {"all"}),
        ({"ids": []}, {"ids"}),
        ({"ids": ["x"]}, {"ids.0"}),
        ({"ids": [str(uuid4())] * 1001}, {"ids"}),
        ({"type": "conversation_logged"}, {"type"}),
        ({"every": True}, {"every"}),
    ],
)
def test_invalid_selection_returns_422_naming_the_fields(
    poisoned: PoisonedSystem, verb: str, body: dict[str, Any], fields: set[str]
) -> None:
    response = poisoned.call("POST", f"/{verb}", body)
    assert response.status_code == 422
    assert set(response.json()["errors"]) == fields


@pytest.mark.parametrize("service", SERVICES)
def test_each_service_sees_only_its_own_dead_letters(
    poisoned: PoisonedSystem, service: str
) -> None:
    poisoned.offer(poison.event(**WRONG))
    poisoned.only_dead_letter()
    result = poisoned.call("GET", "", service=service).json()["items"]
    assert [dead_letter["subscription"] for dead_letter in result] == ["metrics"] * (
        service == "metrics"
    )
    if service != "metrics":
        response = poisoned.call("POST", "/discard", {"all": True}, service)
        assert response.json() == {"discarded": 0, "kept": 0}


@pytest.mark.extended
@pytest.mark.parametrize("poisoned", [pytest.param("shared", id="real")], indirect=True)
def test_binary_body_is_shown_as_base64(poisoned: PoisonedSystem, broker: RabbitServer) -> None:
    body = b"\x00\xff\xfe no event"
    poison.publish_to_exchange(broker.uri, body)
    dead_letter = poisoned.only_dead_letter()
    assert dead_letter["type"] is None
    assert dead_letter["exhausted"] is True
    shown = poisoned.shown(dead_letter)
    assert shown["body_is_base64"]
    assert b64decode(shown["body"]) == body
    assert poisoned.call("POST", "/retry", {"ids": [dead_letter["id"]]}).json() == {"retried": 1}
    assert poisoned.only_dead_letter()["attempts"] == 2
    assert poisoned.call("POST", "/discard", {"all": True}).json()["discarded"] == 1
    # The membership service received the same message. Discard that dead letter too, or later tests
    # would see the service as lagging.
    discard = partial(poisoned.call, "POST", "/discard", {"all": True}, "membership")
    eventually(lambda: discard().json()["discarded"], "membership has discarded its dead letter")
    poisoned.system.settle()


def test_dead_letters_survive_a_killed_service(own: PoisonedSystem) -> None:
    own.offer(poison.event(**WRONG))
    dead_letter = own.only_dead_letter()
    running = own.system.running["metrics"]
    running.kill()
    home = Path(running.env["SAMTAL_HOME"])
    again = fork_server.start(SERVICES, home, ports=running.ports)
    own.system.running.update(dict.fromkeys(SERVICES, again))
    try:
        assert own.only_dead_letter() == dead_letter
    finally:
        own.call("POST", "/discard", {"all": True})
