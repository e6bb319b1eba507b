"""Tests that requests still succeed when the log's disk is full."""

from contextlib import closing
from pathlib import Path

import pytest

from infra.config import SERVICES
from tests.servers import free_ports
from tests.support import fork_server, process
from tests.support.process import ServiceProcess

pytestmark = pytest.mark.slow

JOIN = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital", "name": "Ada Provsson"}


def test_requests_succeed_while_log_is_unwritable(tmp_path: Path) -> None:
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    env = process.environment(tmp_path, ports, {})
    with Path("/dev/full").open("wb") as full:
        forked = fork_server.fork(["run", "membership"], env, full.fileno(), full.fileno())
    with closing(ServiceProcess(forked, ["membership"], ports, env, Path("/dev/null"))) as running:
        running.wait_ready()
        assert running.call("POST", "membership", "/members", JOIN).status_code == 201
        metrics = running.call("GET", "membership", "/prometheus").text
    assert "samtal_log_write_failures_total 0.0" not in metrics
    assert "samtal_log_write_failures_total " in metrics
