"""Tests which log lines an id leads to."""

import json

import pytest

from samtal.monitoring import log_search
from samtal.monitoring.log_search import Line, LogSearch

LINES: list[Line] = [
    {"event": "welcome", "correlation_id": "approval"},
    {"event": "batch", "correlation_ids": ["approval", "other"], "trace_ids": ["t-2", "t-3"]},
    {"event": "form", "correlation_id": "website", "trace_id": "t-1"},
    {"event": "confirmed", "correlation_id": "confirmation", "form_request_id": "website"},
    {"event": "approved", "correlation_id": "approval", "form_request_id": "website"},
    {"event": "stored", "correlation_ids": ["other", "approval"], "event_ids": [["e-1"], ["e-2"]]},
    {"event": "webhook", "correlation_ids": ["approval"], "event_id": "e-3"},
    {"event": "unrelated", "correlation_id": "other", "trace_id": "t-3"},
]


def found_by(first_id: str) -> list[str]:
    search = LogSearch(first_id)
    for line in LINES:
        search.read(json.dumps(line).encode())
    return sorted(line["event"] for line in search.take())


@pytest.mark.parametrize("first_id", ["website", "confirmation", "approval", "t-1", "e-2", "e-3"])
def test_any_id_of_an_application_leads_to_each_of_its_lines_once(first_id: str) -> None:
    assert found_by(first_id) == sorted(line["event"] for line in LINES[:-1])


@pytest.mark.parametrize("first_id", ["other", "t-3", "e-1"])
def test_line_of_a_batch_does_not_lead_to_its_other_requests(first_id: str) -> None:
    assert found_by(first_id) == ["batch", "stored", "unrelated"]


def test_only_the_latest_input_is_searched_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(log_search, "MAX_KEPT_BYTES", 0)
    assert found_by("website") == ["approved", "confirmed", "form", "stored", "webhook"]
