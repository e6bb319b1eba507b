"""Runs pytest with eventlet's monkey patch, for tests that host a service in their own process.

    python -m tests.support.hosted tests/membership/hosted_service.py [pytest options]

Such tests are in files named `hosted_*.py`. They can use nameko's fixtures.
"""

import os
import sys
from importlib import import_module

if __name__ == "__main__":
    # This import applies the patch, so it must come first.
    import_module("samtal.installation.runner")

from pathlib import Path

import pytest

from infra.config import SERVICES
from tests.servers import free_ports
from tests.support.process import environment


@pytest.fixture(autouse=True)
def embedded_environment(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Give the test empty databases and free ports, in embedded mode."""
    ports = dict(zip(SERVICES, free_ports(len(SERVICES)), strict=True))
    for name in [name for name in os.environ if name.startswith("SAMTAL_")]:
        monkeypatch.delenv(name)
    for name, value in environment(tmp_path, ports, {}).items():
        monkeypatch.setenv(name, value)


if __name__ == "__main__":
    options = ["-p", "nameko.testing.pytest", "-o", "python_files=hosted_*.py"]
    # The patch imports some of pytest's plugins before pytest starts, which it would warn about.
    options += ["-W", "ignore::pytest.PytestAssertRewriteWarning"]
    sys.exit(pytest.main([*options, *sys.argv[1:]], plugins=[sys.modules[__name__]]))
