"""Callers without permission must not be able to infer why a member left.

The tests compare two systems that differ only in one member's reason for leaving.
"""

import json
from collections.abc import Iterator
from contextlib import ExitStack
from itertools import product
from typing import Any
from urllib.parse import urlencode
from uuid import uuid4

import pytest

from infra.config import SERVICES
from services.access.roles.scopes import scopes_of
from tests.conftest import System
from tests.support import fork_server
from tests.support.api_documents import full_document
from tests.support.process import SHARED, eventually

YEAR = 2026
DAY = "2026-04-04"
BRANCH = "1280"
OTHER_BRANCH = "1281"
DISTRICT = "skane"
MORE_BRANCHES = [str(code) for code in (*range(1282, 1288), *range(1290, 1294))]
"""These get one member each, so that the annual report's counts are too large to be suppressed."""

CHAIR = scopes_of(["chair"])
CHANGING_FIELDS = ("current", "behind_seconds")


@pytest.fixture(scope="module")
def worlds(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[System]]:
    with ExitStack() as stack:
        systems = []
        for reason in ("own_request", "exclusion"):
            running = fork_server.start(SERVICES, tmp_path_factory.mktemp(reason), SHARED)
            stack.callback(running.close)
            systems.append(System(dict.fromkeys(SERVICES, running), "embedded"))
            populate(systems[-1], reason)
        for system in systems:
            wait_for_segments(system)
        yield systems


def populate(system: System, reason: str) -> None:
    member = {"joined_on": f"{YEAR}-02-03", "source": "digital", "name": "Ali Öz"}
    leaver = uuid4()
    staying = (BRANCH, OTHER_BRANCH, *MORE_BRANCHES)
    for member_id, unit in [(leaver, BRANCH), *((uuid4(), unit) for unit in staying)]:
        body = {**member, "id": str(member_id), "unit": unit}
        assert system.call("POST", "membership", "/members", body).ok
    departure = {"left_on": DAY, "reason": reason}
    assert system.call("POST", "membership", f"/members/{leaver}/leave", departure).ok


def wait_for_segments(system: System) -> None:
    """The job counts them once it has seen the same number of members twice."""

    def count() -> object:
        system.run_jobs("membership.count_segments_soon")
        report = system.call("GET", "metrics", f"/annual-report?unit=SE&year={YEAR}").json()
        return report["figures"]["age_unknown_recruited"]

    eventually(count, "the segments are counted", seconds=300)
    system.settle()


def list_paths() -> list[str]:
    """Return request paths for every documented GET route that accepts `metrics:read`."""
    routes = full_document("metrics")["paths"]
    keys = ("members_left", "members_total")
    units = ("SE", DISTRICT, BRANCH, OTHER_BRANCH)
    paths = set()
    for route, key, unit in product(routes, keys, units):
        operation = routes[route].get("get", {})
        if "metrics:read" in json.dumps(operation):
            values = {"key": key, "unit": unit, "year": YEAR}
            values |= {"as_of": DAY, "from": f"{YEAR}-04-01", "to": DAY}
            names = [
                parameter["name"]
                for parameter in operation["parameters"]
                if parameter["in"] == "query"
            ]
            query = urlencode({name: values[name] for name in names if name in values})
            paths.add(f"{route.format(**values)}?{query}")
    return sorted(paths)


def comparable_response(system: System, path: str, scopes: str, unit: str) -> Any:
    response = system.call("GET", "metrics", path, token=system.token(scopes, unit))
    assert response.status_code in (200, 403, 422), (path, response.text)
    if not response.ok:
        return response.status_code, response.json()["detail"]
    if response.headers["Content-Type"] != "application/json":
        return response.text
    return response.json(object_hook=without_changing_fields)


def without_changing_fields(fields: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if name not in CHANGING_FIELDS}


def find_differences(worlds: list[System], scopes: str, unit: str) -> set[str]:
    one, other = worlds
    return {
        path.partition("?")[0]
        for path in list_paths()
        if comparable_response(one, path, scopes, unit)
        != comparable_response(other, path, scopes, unit)
    }


@pytest.mark.parametrize(
    ("scopes", "unit"),
    [("metrics:read", BRANCH), (CHAIR, OTHER_BRANCH)],
    ids=["reader of the goals", "officer of another branch"],
)
def test_outsiders_cannot_tell_why_a_member_left(
    worlds: list[System], scopes: str, unit: str
) -> None:
    assert find_differences(worlds, scopes, unit) == set()


def test_party_wide_token_sees_reason_for_leaving(worlds: list[System]) -> None:
    assert find_differences(worlds, "metrics:read", "SE") == {
        *(f"/goals/members_left{end}" for end in ("", "/breakdown", "/series")),
        *("/goals", "/goals.csv", "/annual-report"),
        *(f"/goals/members_left{end}" for end in ("", "/breakdown", "/series")),
        *("/goals.xlsx", "/goals/members_left/series.csv"),
    }
