"""Tests that the log says why a request was refused, and never repeats the caller's input."""

import json
from dataclasses import dataclass, field
from typing import Any
from unittest.mock import Mock

import pytest
from structlog.testing import capture_logs

from infra.core.errors import Invalid
from infra.observability.refusals import describe_refusal
from infra.transport.api.event_wait import EventWait
from infra.transport.api.results import RawResponse
from infra.transport.http.batch import store_items
from infra.validation.schema import load
from tests.conftest import System


@dataclass(frozen=True, kw_only=True)
class Part:
    number: int


@dataclass(frozen=True, kw_only=True)
class Sample:
    name: str = "x"
    parts: list[Part] = field(default_factory=list)
    counts: dict[str, int] = field(default_factory=dict)


@pytest.mark.parametrize(
    ("body", "names"),
    [
        ({"name": ["Sigbritt"]}, ["name"]),
        ({"Sigbritt": 1, "1971": 1, "number": 1}, ["(unknown)"]),
        ({"parts": [{}, {"number": "Sigbritt"}]}, ["parts.*.number"]),
        ({"parts": [{"number": 1, "Sigbritt": 1}]}, ["parts.*.(unknown)"]),
        ({"counts": {"Sigbritt": "x", "1971": "x", "name": "x"}}, ["counts.(unknown)"]),
        ("Sigbritt", ["body"]),
    ],
)
def test_only_declared_field_names_are_logged(body: Any, names: list[str]) -> None:
    with pytest.raises(Invalid) as refused:
        load(Sample, body)
    expected = {"code": "invalid", "missing_scope": None, "fields": names}
    assert describe_refusal(refused.value, [Sample]) == expected


def test_rejected_batch_items_are_logged_once_for_each_code() -> None:
    items = [{}] * 300 + [{"number": 1, "Sigbritt": 1}]
    with capture_logs() as lines:
        store_items(Part, items, lambda _: [], Mock(EventWait))
    logged = [(line["event"], line["code"], line["count"], line["fields"]) for line in lines]
    assert logged == [("items_rejected", "invalid", 301, ["(unknown)", "number"])]


def test_download_that_fails_after_its_start_is_logged() -> None:
    pieces = RawResponse.streamed(lambda cursor: {None: (b"first", 1)}[cursor], "text/csv").body
    with capture_logs() as lines, pytest.raises(KeyError):
        list(pieces)
    assert [line["event"] for line in lines] == ["download_interrupted"]


@pytest.mark.parametrize(
    ("scope", "expected"),
    [
        ("campaign:read", {"code": "forbidden", "missing_scope": "membership:read"}),
        ("membership:read", {"code": "invalid", "fields": ["(unknown)", "limit"]}),
    ],
)
def test_refused_request_is_logged_with_its_reason(
    embedded: System, scope: str, expected: dict[str, Any]
) -> None:
    path = "/members?limit=Gunvor&Gunvor=1"
    response = embedded.call("GET", "membership", path, token=embedded.token(scope))
    log = embedded.running["membership"].log.read_text(encoding="utf-8").splitlines()
    [text] = [log_line for log_line in log if response.headers["X-Request-Id"] in log_line]
    line = json.loads(text)
    assert {
        name: line[name] for name in line.keys() & {"code", "missing_scope", "fields"}
    } == expected
    assert "Gunvor" not in text
