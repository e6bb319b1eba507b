"""Exports contain the same data as the corresponding list routes."""

import csv
import json
from typing import Any

import pytest

from infra.config import SERVICES
from tests.contract.api import Api
from tests.contract.given import Given

NOUNS = {
    "conversations": "campaign",
    "activities": "campaign",
    "obligations": "training",
}


def exported(api: Api, service: str, address: str) -> str:
    response = api.system.call("GET", service, address)
    assert response.status_code == 200, response.text
    return response.text


@pytest.mark.parametrize("noun", NOUNS)
def test_export_rows_match_list_items(given: Given, api: Api, noun: str) -> None:
    service = NOUNS[noun]
    listed = {item["id"]: item for item in api.listed(api.operation(f"{service} GET /{noun}"))}
    lines = [json.loads(line) for line in exported(api, service, f"/{noun}.jsonl").splitlines()]
    table = list(csv.DictReader(exported(api, service, f"/{noun}.csv").splitlines()))

    assert len(lines) == len(table) == len(listed) > 0
    for row, cells in zip(lines, table, strict=True):
        assert row.keys() == cells.keys()
        assert cells["id"] == row["id"]
        item = listed[row["id"]]
        assert {name: row[name] for name in row.keys() & item.keys()} == {
            name: item[name] for name in row.keys() & item.keys()
        }


def test_exported_goals_are_same_as_in_api_response(given: Given, api: Api) -> None:
    lines = exported(api, "metrics", "/goals.jsonl?unit=1280&year=2026").splitlines()
    table = exported(api, "metrics", "/goals.csv?unit=1280&year=2026").splitlines()
    goals_by_unit: dict[str, dict[str, Any]] = {}
    for row in map(json.loads, lines):
        goals_by_unit.setdefault(row["unit"], {})[row["key"]] = row["value"], row["status"]
    assert len(table) == len(lines) + 1
    assert {"1280", given.home} <= goals_by_unit.keys()
    for unit, goals in list(goals_by_unit.items())[:3]:
        board = api.system.call("GET", "metrics", f"/goals?unit={unit}&year=2026").json()
        assert goals == {goal["key"]: (goal["value"], goal["status"]) for goal in board["goals"]}


@pytest.mark.parametrize("service", SERVICES)
def test_jsonl_feed_matches_paginated_feed(given: Given, api: Api, service: str) -> None:
    api.system.settle()
    # A background job may publish at any time, so read the feed both before and after the export.
    before = list(api.feed(service))
    lines = [json.loads(line) for line in exported(api, service, "/events.jsonl").splitlines()]
    after = list(api.feed(service))
    assert len(lines) >= len(before)
    assert lines == after[: len(lines)]
    if len(lines) > 1:
        place = f"after={lines[0]['position']}&epoch={lines[0]['epoch']}"
        rest = exported(api, service, f"/events.jsonl?{place}").splitlines()
        assert [json.loads(line) for line in rest[: len(lines) - 1]] == lines[1:]
