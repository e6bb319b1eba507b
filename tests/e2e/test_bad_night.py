"""Samtal repairs purged queues and a database failover without an operator."""

import json
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any

import pika
import pytest

from infra.config import SERVICES
from infra.localisation import clock
from tests.access.client import ok, signed_in
from tests.conftest import System
from tests.e2e.shared_platform import Platform
from tests.samtal.in_process import operate, samtal
from tests.servers import postgres, rabbitmq
from tests.support.databases import is_published
from tests.support.process import ServiceProcess, eventually

pytestmark = pytest.mark.servers("postgresql", "rabbitmq")

CUT_OFF = ["access", "metrics"]


@pytest.fixture
def night(tmp_path: Path) -> Iterator[Platform]:
    """Two processes, of which only the one with access and metrics uses the broker's proxy."""
    with (
        rabbitmq() as broker,
        postgres() as server,
        closing(Platform(tmp_path, broker, server)) as platform,
    ):
        server.create_databases(SERVICES)
        samtal(["migrate"], tmp_path, platform.env)
        others = [name for name in SERVICES if name not in CUT_OFF]
        for names, uri in ((others, broker.uri), (CUT_OFF, platform.env["SAMTAL_AMQP_URI"])):
            platform.env |= {"SAMTAL_AMQP_URI": uri, "SAMTAL_LOG_LEVEL": "INFO"}
            platform.running |= dict.fromkeys(names, platform.host(names, platform.ports))
        platform.settle()
        yield platform


def logged(running: ServiceProcess, event: str) -> list[dict[str, Any]]:
    return [
        json.loads(line) for line in running.log.read_text().splitlines() if f'"{event}"' in line
    ]


def purge_queues(night: Platform) -> None:
    for name in ("membership", "campaign"):
        eventually(lambda at=name: is_published(night.database, at), f"{name} has published")
    with closing(pika.BlockingConnection(pika.URLParameters(night.broker.uri))) as connection:
        for name in SERVICES:
            purged = connection.channel().queue_purge(f"{name}.subscription").method.message_count
            assert purged or name not in CUT_OFF


@pytest.mark.story(22)
def test_purged_queues_and_failover_are_repaired_by_morning(night: Platform) -> None:
    system = System(night.running, "real")
    chair = signed_in(system, "chair", "SE")
    token = chair.session()["token"]
    use_token = partial(system.call, "GET", "campaign", "/activities?unit=SE", token=token)
    ok(use_token())
    ok(chair.call("GET", "membership", "/members?unit=SE"))

    night.to_broker.cut()
    for queue in (f"{name}.subscription" for name in CUT_OFF):
        eventually(lambda at=queue: not night.queue_status(at).consumer_count, "nobody consumes")
    ending = {"ended_on": str(clock.today())}
    ok(system.call("POST", "membership", f"/roles/{chair.roles[0]['id']}/end", ending))
    night.report(3)
    purge_queues(night)
    night.to_broker.heal()
    with night.database.failover():
        night.report(50)
        eventually(lambda: night.conversations() >= 50, "the report that will be lost is counted")
    for name in SERVICES:
        night.get(name, "/freshness")
    # This report gets the same position in the feed as the lost one.
    night.report(4)

    eventually(lambda: chair.holder(chair.roles[0]) is None, "access knows of the removal")
    eventually(lambda: use_token().status_code == 401, "the former chair's token is revoked")
    assert chair.call("GET", "membership", "/members?unit=SE").status_code == 403
    connection = {"name": "back-door", "scopes": ["membership:read"], "unit": "SE"}
    assert chair.call("POST", "access", "/connections", connection).status_code == 403
    eventually(lambda: night.conversations() == 7, "exactly the stored reports are counted")
    operate(night.running["metrics"], "verify")
    repairs = logged(night.running["access"], "events_repaired")
    assert {(repair["subscription"], repair["type"]) for repair in repairs} >= {
        ("access", "membership.role_ended.v1"),
        ("metrics", "campaign.conversation_logged.v1"),
    }
    # Each service in the process has also begun an epoch at its start.
    assert len(logged(night.running["campaign"], "epoch_begun")) > len(SERVICES) - len(CUT_OFF)
