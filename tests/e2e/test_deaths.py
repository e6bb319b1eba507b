"""Samtal survives the failures that crash or hang a plain nameko service."""

import os
import signal
import time

import pytest

from tests.chaos.proxy import Withheld, withheld
from tests.e2e.shared_platform import Platform
from tests.support.process import ServiceProcess, eventually

pytestmark = pytest.mark.extended

HEADERS = ({"nameko.call_id_stack": 5}, {"nameko.call_id_stack": ["x"] * 5000}, {"x-death": "?"})


@pytest.fixture
def metrics(platform: Platform, count_before: int) -> ServiceProcess:
    """The metrics process, which must survive the test."""
    return platform.running["metrics"]


def lives(running: ServiceProcess) -> bool:
    """Return whether the process is running and passes its readiness check."""
    return running.process.poll() is None and running.call("GET", "metrics", "/health/ready").ok


def test_malformed_nameko_headers_do_not_crash_subscriber(
    platform: Platform, count_before: int, metrics: ServiceProcess
) -> None:
    platform.report()
    platform.publish_raw(*((platform.forged_event(count=2), {"headers": odd}) for odd in HEADERS))
    platform.assert_count(count_before + 1 + 2 * len(HEADERS))
    assert lives(metrics)


def test_subscriber_survives_database_outage(
    platform: Platform, count_before: int, metrics: ServiceProcess
) -> None:
    size = metrics.log.stat().st_size
    platform.report(3)
    platform.database.kill()
    try:
        platform.publish_raw((b"nobody can read this either", {}))
        noticed = '"down":"database"'
        eventually(lambda: noticed in since(metrics, size), "metrics has noticed")
    finally:
        platform.database.start()
    platform.assert_count(count_before + 3)
    assert lives(metrics)


def since(running: ServiceProcess, size: int) -> str:
    """Return the process's log from the byte offset `size` onwards."""
    return running.log.read_bytes()[size:].decode()


def test_count_is_exact_when_connection_drops_during_acknowledgement(
    platform: Platform, count_before: int, metrics: ServiceProcess
) -> None:
    platform.report(5)
    with withheld([platform.to_broker], Withheld("client", b"metrics.subscription")):
        platform.to_broker.cut()
    platform.to_broker.heal()
    platform.assert_count(count_before + 5)
    assert lives(metrics)


def test_subscriber_recovers_after_missing_heartbeats(
    platform: Platform, count_before: int, metrics: ServiceProcess
) -> None:
    eventually(lambda: consumers(platform) == 1, "no consumer of an earlier test is left")
    size = metrics.log.stat().st_size
    os.kill(metrics.process.pid, signal.SIGSTOP)
    try:
        platform.report(6)
        eventually(lambda: consumers(platform) == 0, "the broker has given metrics up")
    finally:
        os.kill(metrics.process.pid, signal.SIGCONT)
    platform.assert_count(count_before + 6)
    # An earlier test's outage may still be open. Then only its end is logged, a little later.
    eventually(lambda: '"down":"broker"' in since(metrics, size), "the outage is logged")
    assert lives(metrics)


def consumers(platform: Platform) -> int:
    return int(platform.queue_status("metrics.subscription").consumer_count)


def test_requests_succeed_while_broker_is_unresponsive(
    platform: Platform, count_before: int
) -> None:
    campaign = platform.running["campaign"]
    size = campaign.log.stat().st_size
    platform.to_broker.black_hole()
    try:
        start = time.monotonic()
        platform.report(4)
        assert time.monotonic() - start < 3.0
        noticed = '"down":"broker"'
        eventually(lambda: noticed in since(campaign, size), "publishing is given up")
    finally:
        platform.to_broker.heal()
    platform.assert_count(count_before + 4)
