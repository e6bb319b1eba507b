"""Finds the services' logs, and follows a request through them."""

import json
from pathlib import Path
from typing import Any

from tests.conftest import System
from tests.samtal.in_process import samtal


def logs(system: System) -> list[str]:
    """Return the paths of the services' log files."""
    return sorted({str(running.log) for running in system.running.values()})


def followed(system: System, correlation: str) -> list[dict[str, Any]]:
    """Return the parsed lines that `samtal logs follow` prints for a request."""
    result = samtal(["logs", "follow", correlation, *logs(system)], Path(), {}, ok=None)
    return [json.loads(line) for line in result.stdout.splitlines()]
