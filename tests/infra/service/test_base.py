"""The routes that all services share."""

import time
from contextlib import closing, suppress
from pathlib import Path

import requests

from tests import fork_server
from tests.process import TIMEOUT_SECONDS


def test_an_embedded_service_is_ready_only_with_the_whole_organisation(tmp_path: Path) -> None:
    units, deadline = None, time.monotonic() + TIMEOUT_SECONDS
    with closing(fork_server.launch(["membership", "campaign"], tmp_path)) as running:
        # Without a pause, since the batches of units follow each other within milliseconds.
        while units is None and time.monotonic() < deadline:
            with suppress(requests.ConnectionError):
                units = running.call("GET", "campaign", "/health/ready").json().get("units")
    assert units == 322
