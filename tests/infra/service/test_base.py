"""Tests for the routes that all services share."""

import time
from contextlib import closing, suppress
from pathlib import Path

import pytest
import requests

from tests.support import fork_server
from tests.support.process import TIMEOUT_SECONDS

pytestmark = pytest.mark.slow


def test_embedded_service_is_ready_only_after_loading_all_units(tmp_path: Path) -> None:
    units = None
    deadline = time.monotonic() + TIMEOUT_SECONDS
    with closing(fork_server.launch(["membership", "campaign"], tmp_path)) as running:
        # Poll without pausing, because the batches of units arrive milliseconds apart.
        while units is None and time.monotonic() < deadline:
            with suppress(requests.ConnectionError):
                units = running.call("GET", "campaign", "/health/ready").json().get("units")
    assert units == 322
