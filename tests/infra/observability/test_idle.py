"""Tests that successful polls are neither logged nor traced, and that failed polls are."""

import json
from contextlib import closing
from pathlib import Path

import pytest

from tests.support import process
from tests.support.databases import copy_empty_file

pytestmark = pytest.mark.slow

POLLS = ("/health/live", "/health/ready", "/prometheus", "/freshness", "/events")


def test_only_failed_polls_are_logged_and_traced(tmp_path: Path) -> None:
    copy_empty_file("membership", tmp_path / "membership.db")
    spans = tmp_path / "spans"
    module = ("tests.support.traced", str(spans))
    with closing(process.start(["membership"], tmp_path, module=module)) as running:
        for path in POLLS:
            assert running.call("GET", "membership", path).ok
        assert running.call("GET", "membership", "/events", token="wrong").status_code == 401
        assert running.stop() == 0
    lines = [json.loads(line) for line in running.log.read_text(encoding="utf-8").splitlines()]
    # The readiness probe gets 503 until the service has started.
    answered = [line for line in lines if line.get("status", 503) != 503]
    assert [(line["route"], line["status"]) for line in answered] == [("/events", 401)]
    statuses = [
        (span["name"], span["attributes"]["http.response.status_code"])
        for span in json.loads(spans.read_text(encoding="utf-8"))
        if span["kind"] == "SERVER"
    ]
    assert [status for status in statuses if status[1] != 503] == [("GET /events", 401)]
