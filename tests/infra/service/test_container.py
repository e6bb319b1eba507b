"""Tests that a service does no work until all its extensions have started."""

from pathlib import Path
from typing import Any

import eventlet
import pytest
from nameko.extensions import DependencyProvider

from infra import config
from infra.service import Container


class LatePart(DependencyProvider):
    """A dependency that does not finish starting until the test allows it."""

    def setup(self) -> None:
        self.value: str | None = None

    def start(self) -> None:
        self.container.service_cls.may_start.wait()
        self.value = "started"

    def get_dependency(self, worker_ctx: Any) -> str | None:
        return self.value


@pytest.mark.parametrize("work", ["call", "thread"])
def test_work_is_delayed_until_all_dependencies_have_started(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, work: str
) -> None:
    class Slow:
        name = "metrics"
        may_start = eventlet.Event()
        part = LatePart()

    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    container = Container(Slow, config.load())
    (part,) = container.dependencies
    part.setup()
    starting = eventlet.spawn(container.start)
    if work == "call":
        working = eventlet.spawn(lambda: container.new_service(None).part)
    else:
        working = container.spawn_managed_thread(lambda: part.value)
    # Let both green threads run until they block or finish.
    eventlet.sleep(0)
    Slow.may_start.send()
    starting.wait()
    assert working.wait() == "started"
