"""Tests `RpcClient` in embedded mode, and in real mode with the broker user of access."""

import json
import re
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, closing, contextmanager
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest
import requests
from amqp import Message

from infra.config import SERVICES
from infra.transport.rabbitmq.channel_pool import MAX_IDLE, ChannelPool
from infra.transport.rabbitmq.topology import RPC_EXCHANGE
from tests.chaos.proxy import Proxy
from tests.infra.transport.rpc.conftest import VHOST, Callee
from tests.infra.transport.rpc.sample_requests import joining
from tests.servers import free_ports
from tests.support import fork_server, process
from tests.support.process import ServiceProcess, eventually

pytestmark = pytest.mark.slow

SCRIPT = Path(__file__).parent / "calling_service.py"
TIMEOUT_SECONDS = 4
UNAVAILABLE = {"error": "Unavailable", "code": "unavailable", "fields": {}}


@contextmanager
def started(home: Path, services: list[str], env: Mapping[str, str]) -> Iterator[ServiceProcess]:
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    full = process.environment(home, ports, env)
    log = home / "calling.log"
    with log.open("ab") as output:
        forked = fork_server.fork([str(SCRIPT)], full, output.fileno(), output.fileno())
    running = ServiceProcess(forked, services, ports, full, log)  # type: ignore[arg-type]
    try:
        running.wait_ready()
        yield running
        assert running.stop() == 0
    finally:
        running.close()


@pytest.fixture(scope="module")
def proxy(callee: Callee) -> Proxy:
    return callee.network.proxy(callee.broker.nodes[0].port)


@pytest.fixture(scope="module")
def by_broker(callee: Callee, proxy: Proxy) -> Iterator[ServiceProcess]:
    env = {**callee.env, "SAMTAL_AMQP_URI": callee.uri("access", proxy)}
    with started(callee.home, ["access"], env) as running:
        yield running


@pytest.fixture(scope="module")
def directly(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ServiceProcess]:
    with started(tmp_path_factory.mktemp("directly"), ["access", "membership"], {}) as running:
        yield running


@pytest.fixture(
    params=["directly", pytest.param("by_broker", id="real", marks=pytest.mark.extended)]
)
def access(request: pytest.FixtureRequest) -> ServiceProcess:
    running: ServiceProcess = request.getfixturevalue(request.param)
    return running


def request_id_for(method: str) -> str:
    return sha256(method.encode()).hexdigest()


def call(access: ServiceProcess, address: str, token: str = "", **arguments: Any) -> dict[str, Any]:
    service, method = address.split(".")
    body = {"service": service, "method": method, "arguments": json.dumps(arguments)}
    response = requests.post(
        f"{access.url('access')}/calls",
        json={**body, "token": token or access.token()},
        headers={"X-Request-Id": request_id_for(method)},
        timeout=60,
    )
    assert response.ok, response.text
    found: dict[str, Any] = response.json()
    return found


def get_unit(access: ServiceProcess) -> dict[str, Any]:
    return call(access, "membership.get_unit", code="1280")


def fails_in_time(access: ServiceProcess) -> bool:
    began = time.monotonic()
    return get_unit(access) == UNAVAILABLE and time.monotonic() - began < TIMEOUT_SECONDS + 2


def test_result_is_returned_and_correlation_id_passed_on(access: ServiceProcess) -> None:
    assert get_unit(access)["result"]["name"] == "Malmö"
    logs = "".join(log.read_text(encoding="utf-8") for log in access.log.parent.glob("*.log"))
    calls = [json.loads(line) for line in logs.splitlines() if request_id_for("get_unit") in line]
    assert ("call_answered", "membership") in [
        (log_line["event"], log_line["service"]) for log_line in calls
    ]


def test_problems_keep_their_type_and_fields(access: ServiceProcess) -> None:
    invalid = call(access, "membership.join", **joining(email="none"))
    assert invalid["error"] == "Invalid"
    assert list(invalid["fields"]) == ["email"]
    first, second = (joining(personal_number="19121212-1212") for _ in range(2))
    assert "result" in call(access, "membership.join", **first)
    duplicate = call(access, "membership.join", **second)
    assert duplicate["error"] == "Conflict"
    assert duplicate["member_id"] == first["id"]
    assert invalid["code"] == "invalid"
    assert duplicate["code"] == "person_registered"
    assert call(access, "membership.join", "forged")["error"] == "Unauthorized"
    assert call(access, "membership.join", access.token("ops"))["error"] == "Forbidden"
    assert call(access, "membership.get_unit", code="0000")["error"] == "NotFound"
    assert call(access, "membership.get_unit", unit="1280")["error"] == "IncorrectSignature"
    assert call(access, "membership.nothing")["error"] == "MethodNotFound"


def test_service_that_never_ran_is_unavailable(access: ServiceProcess) -> None:
    assert call(access, "training.list_courses") == UNAVAILABLE


@pytest.mark.extended
def test_call_to_absent_service_fails_and_never_runs(
    callee: Callee, by_broker: ServiceProcess
) -> None:
    callee.proxy.cut()
    try:
        eventually(lambda: "rpc-membership\t0" in queues(callee, "consumers"), "membership is away")
        assert fails_in_time(by_broker)
        assert '"down":"membership"' in by_broker.log.read_text()
        eventually(lambda: "rpc-membership\t0" in queues(callee, "messages"), "the call expires")
    finally:
        callee.proxy.heal()
    eventually(lambda: "result" in get_unit(by_broker), "membership is back")


@pytest.mark.extended
@pytest.mark.parametrize("fault", [Proxy.black_hole, Proxy.cut])
def test_call_fails_in_time_until_the_broker_returns(
    by_broker: ServiceProcess, proxy: Proxy, fault: Any
) -> None:
    assert "result" in get_unit(by_broker)
    fault(proxy)
    try:
        assert fails_in_time(by_broker)
    finally:
        proxy.heal()
    assert "result" in get_unit(by_broker)


@pytest.mark.extended
def test_connections_lost_while_idle_fail_no_call(by_broker: ServiceProcess, proxy: Proxy) -> None:
    assert "result" in get_unit(by_broker)
    proxy.cut()
    proxy.heal()
    assert "result" in get_unit(by_broker)


@pytest.mark.extended
def test_calls_share_a_queue_that_ends_with_the_connection(
    callee: Callee, by_broker: ServiceProcess, proxy: Proxy
) -> None:
    assert "result" in get_unit(by_broker)
    first = reply_keys(callee)
    assert all("result" in get_unit(by_broker) for _ in range(3))
    assert first
    assert reply_keys(callee) <= first
    proxy.cut()
    proxy.heal()
    eventually(lambda: not reply_keys(callee), "the queues are gone")


@pytest.mark.extended
def test_second_reply_to_an_earlier_call_is_ignored(
    callee: Callee, by_broker: ServiceProcess
) -> None:
    assert "result" in get_unit(by_broker)
    stale = Message(b'{"error":null,"result":{"name":"Lund"}}', correlation_id="earlier")
    with closing(ChannelPool(callee.uri("membership"))) as pool, pool.borrow() as channel:
        for key in reply_keys(callee):
            channel.basic_publish_confirm(stale, RPC_EXCHANGE, key, mandatory=True)
    assert get_unit(by_broker)["result"]["name"] == "Malmö"


@pytest.mark.extended
def test_pool_keeps_few_connections_after_a_burst(callee: Callee) -> None:
    with closing(ChannelPool(callee.uri("access"))) as pool:
        with ExitStack() as burst:
            used = [burst.enter_context(pool.borrow()).connection for _ in range(MAX_IDLE + 4)]
        assert sum(bool(connection.connected) for connection in used) == MAX_IDLE
        with pool.borrow() as channel:
            assert channel.connection in used


def reply_keys(callee: Callee) -> set[str]:
    return set(re.findall(r"rpc\.reply-access-(\S+)", queues(callee, "messages")))


def queues(callee: Callee, column: str) -> str:
    return callee.broker.ctl("list_queues", "-p", VHOST, "name", column)
