"""Exports contain the same data as the corresponding list routes."""

import csv
import io
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any
from uuid import uuid4

import duckdb
import pytest

from infra.config import SERVICES
from tests.contract.api import Api
from tests.contract.conftest import IN_BOTH_MODES
from tests.contract.seeded_data import SeededData
from tests.support.branches import unused_branch
from tests.support.process import PROJECT, environment
from tests.support.workbooks import cells

GUIDE = (PROJECT / "docs" / "exports.md").read_text("utf-8")
NOUNS = {
    "conversations": "campaign",
    "counter-reports": "campaign",
    "activities": "campaign",
    "obligations": "training",
}
TAKEN_BACK = {
    "conversations": "voided=true",
    "counter-reports": "voided=true",
    "obligations": "status=cancelled",
}
"""How to ask for the rows that an export leaves out."""


def exported(api: Api, service: str, address: str) -> str:
    response = api.system.call("GET", service, address)
    assert response.status_code == 200, response.text
    return response.text


def rows_of(api: Api, service: str, address: str) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(exported(api, service, address), newline="")))


def as_cell(value: object) -> str:
    """Return a value as text, without fractions of zero and the apostrophe before a formula."""
    text = "|".join(value) if isinstance(value, list) else "" if value is None else str(value)
    return text.replace(".000000Z", "Z").replace("'", "")


@pytest.mark.parametrize("noun", NOUNS)
@IN_BOTH_MODES
def test_export_rows_match_list_items(seeded: SeededData, api: Api, noun: str) -> None:
    service = NOUNS[noun]
    listed = {item["id"]: item for item in api.listed(api.operation(f"{service} GET /{noun}"))}
    table = rows_of(api, service, f"/{noun}.csv")
    if noun in TAKEN_BACK:
        table += rows_of(api, service, f"/{noun}.csv?{TAKEN_BACK[noun]}")

    assert len(table) == len(listed) > 0
    for row in table:
        item = listed[row["id"]]
        assert {name: as_cell(row[name]) for name in row.keys() & item.keys()} == {
            name: as_cell(item[name]) for name in row.keys() & item.keys()
        }


def test_sum_of_exported_conversations_leaves_out_a_voided_report(api: Api):
    system = api.system
    report = {"unit": unused_branch(), "arena": "door", "held_on": "2026-05-04"}
    system.call("POST", "campaign", "/conversations", report | {"count": 3})
    mistake = system.call("POST", "campaign", "/conversations", report | {"count": 30}).json()
    assert system.call("POST", "campaign", f"/conversations/{mistake['id']}/void", {}).ok

    rows = rows_of(api, "campaign", f"/conversations.csv?unit={report['unit']}")

    assert sum(int(row["count"]) for row in rows) == 3


def test_exported_goals_are_same_as_in_api_response(seeded: SeededData, api: Api) -> None:
    table = exported(api, "metrics", "/goals.csv?unit=1280&year=2026").splitlines()
    goals_by_unit: dict[str, dict[str, Any]] = {}
    for row in csv.DictReader(table):
        value = float(row["value"]) if row["value"] else None
        goals_by_unit.setdefault(row["unit"], {})[row["key"]] = value, row["status"]
    assert {"1280", seeded.home} <= goals_by_unit.keys()
    for unit, goals in list(goals_by_unit.items())[:3]:
        board = api.system.call("GET", "metrics", f"/goals?unit={unit}&year=2026").json()
        assert goals == {goal["key"]: (goal["value"], goal["status"]) for goal in board["goals"]}


@pytest.mark.parametrize("service", SERVICES)
def test_jsonl_feed_matches_paginated_feed(seeded: SeededData, api: Api, service: str) -> None:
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


def test_stable_exports_are_documented_and_match_their_workbooks(
    seeded: SeededData, api: Api
) -> None:
    api.system.settle()
    routes = re.findall(r"^\| (\w+) \| `(\S+)` \|", GUIDE, re.MULTILINE)
    stable = {
        (service, path)
        for service in SERVICES
        for path in api.system.call("GET", service, "/openapi.json").json()["paths"]
    }
    assert set(routes) == {(service, path) for service, path in stable if path.endswith(".csv")}
    for service, path in routes:
        address = f"{path.format(key='conversations')}?unit={seeded.home}"
        table = list(csv.reader(io.StringIO(exported(api, service, address), newline="")))
        if (service, path.replace(".csv", ".xlsx")) in stable:
            sheet = cells(api.system.call("GET", service, address.replace(".csv", ".xlsx")).content)
            assert sheet[0] == table[0], path
            assert [row[0] for row in sheet] == [row[0] for row in table], path


@pytest.mark.servers("curl")
def test_guide_examples_download_and_sum_correctly(
    seeded: SeededData, api: Api, tmp_path: Path
) -> None:
    report = {"unit": "0180", "arena": "door", "held_on": "2026-05-04", "count": 3}
    assert api.system.call("POST", "campaign", "/conversations", report).status_code == 201
    api.system.settle()
    own = api.system.running["metrics"].env
    env = environment(Path(own["SAMTAL_HOME"]), {}, own)
    env |= {f"{name.upper()}_URL": api.system.url(name) for name in SERVICES}
    env["PATH"] = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    connection = {"name": "head_office", "secret": uuid4().hex, "scopes": ["metrics:read"]}
    assert api.system.call("POST", "access", "/connections", connection | {"unit": "SE"}).ok
    env |= {"CLIENT_ID": connection["name"], "CLIENT_SECRET": connection["secret"]}
    script = "".join(re.findall(r"```sh\n(.*?)```", GUIDE, re.DOTALL))
    subprocess.run(["bash", "-ec", script], cwd=tmp_path, env=env, check=True)
    with duckdb.connect() as database:
        database.execute(f"SET file_search_path = '{tmp_path}'")
        queries = re.findall(r"```sql\n(.*?)```", GUIDE, re.DOTALL)
        districts, [(total,)] = (database.sql(query).fetchall() for query in queries)

    assert ",2026-06-30," in (tmp_path / "june.csv").read_text("utf-8")
    header, *sheet = cells((tmp_path / "goals.xlsx").read_bytes())
    goals = [dict(zip(header, row, strict=True)) for row in sheet]
    rows = {goal["unit"]: goal for goal in goals if goal["key"] == "conversations"}
    assert rows["0180"]["kind"] == "branch"
    assert rows["SE"]["kind"] == "party"
    assert rows["SE"]["parent"] == ""
    assert rows["0180"]["parent"] in [unit for unit, _, _ in districts]
    assert 3 <= sum(value for _, _, value in districts) <= total == rows["SE"]["value"]
