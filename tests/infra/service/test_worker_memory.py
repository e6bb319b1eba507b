"""A finished worker, and so its batch of events, is freed without the garbage collector."""

import weakref
from pathlib import Path
from unittest.mock import Mock

import pytest
from nameko.containers import ServiceContainer, WorkerContext

from infra import config
from infra.transport.workers import container_config
from samtal.installation.run import service_class

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("name", config.SERVICES)
def test_dependencies_do_not_refer_to_their_worker(
    name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    container = ServiceContainer(service_class(name), container_config(config.load(), name))
    # A green thread would outlive the test, and its unpatched sleep would block a later one.
    monkeypatch.setattr(container, "spawn_managed_thread", Mock())
    for extension in container.extensions - container.entrypoints:
        extension.setup()

    for provider in container.dependencies:
        worker = WorkerContext(container, None, next(iter(container.entrypoints)))
        _dependency = provider.get_dependency(worker)
        reference = weakref.ref(worker)
        del worker
        assert reference() is None, provider.attr_name
