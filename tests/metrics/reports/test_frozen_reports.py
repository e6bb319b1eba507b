"""Tests that a frozen annual report cannot be changed."""

import json
from hashlib import sha256
from typing import Any
from unittest.mock import patch
from uuid import uuid4

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from infra.clock import today
from infra.domain.organisation.units import load_tree
from infra.formats.json import dumps
from infra.security.caller import Caller
from infra.validation.schema import dump
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.reports.annual_report import write_annual_report
from services.metrics.reports.frozen_reports import (
    get_frozen_report,
    redact_frozen_report,
    store_frozen_report,
)
from services.metrics.reports.schemas import FrozenReportRequest, FrozenReportResponse
from tests.conftest import System
from tests.contract.given.values import LESSONS
from tests.metrics.factories import TODAY, fetch_goal, increment, new_goal
from tests.metrics.feeds import Metrics


def post_frozen_report(system: System, status: int = 201, **changes: Any) -> dict[str, Any]:
    """Freeze the report of Malmö in 2023, check the status code and return the response body."""
    body = {"unit": "1280", "year": 2023, **changes}
    response = system.call("POST", "metrics", "/frozen-reports", body)
    assert response.status_code == status, response.text
    frozen_report: dict[str, Any] = response.json()
    return frozen_report


def log_conversations(system: System) -> int:
    """Report more conversations in Malmö, and return the board's value for 2023."""
    report = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2023-05-01"}
    assert system.call("POST", "campaign", "/conversations", {**report, "count": 7}).ok
    system.settle()
    return int(fetch_goal(system, "conversations", "1280", 2023)["value"])


def checksum_of(content: object) -> str:
    plain = json.dumps(content, sort_keys=True, separators=(",", ":"), ensure_ascii=False)
    return sha256(plain.encode()).hexdigest()


def test_frozen_report_is_unaffected_by_later_events(system: System) -> None:
    before = log_conversations(system)
    first = post_frozen_report(system)
    assert first["checksum"] == checksum_of(first["content"])
    draft = system.call("GET", "metrics", "/annual-report?unit=1280&year=2023").json()
    party = system.call("GET", "metrics", "/annual-report").json()["name"]
    draft["frozen_by"] = {"roles": [], "unit_name": party}
    assert first["content"] == {**draft, "lagging": first["content"]["lagging"]}
    after = log_conversations(system)
    assert post_frozen_report(system, 200, id=first["id"]) == first
    assert system.call("GET", "metrics", f"/frozen-reports/{first['id']}").json() == first
    second = post_frozen_report(system)
    values = [each["content"]["years"][-1]["values"]["conversations"] for each in (first, second)]
    assert values == [before, after] == [before, before + 7]
    listed = system.call("GET", "metrics", "/frozen-reports?unit=1280").json()["items"]
    assert [each["id"] for each in listed[:2]] == [second["id"], first["id"]]
    post_frozen_report(system, 409, id=first["id"], unit="skane")


def test_frozen_report_includes_departures_even_if_creator_cannot_see_them(system: System) -> None:
    body = {"id": str(uuid4()), "year": 2023, "unit": "1280"}
    token = system.token("metrics:targets", "1280")
    first, replay = (
        system.call("POST", "metrics", "/frozen-reports", body, token) for _ in range(2)
    )
    assert (first.status_code, replay.status_code) == (201, 200)
    assert first.json() == replay.json()
    assert "members_left" not in first.text
    assert first.json()["checksum"] == checksum_of(first.json()["content"])
    path = f"/frozen-reports/{body['id']}"
    whole = system.call("GET", "metrics", path)
    assert "members_left" in whole.text
    for unit, expected in (("1280", whole), ("1281", first)):
        officer = system.token("metrics:read membership:read", unit)
        assert system.call("GET", "metrics", path, token=officer).json() == expected.json()


def test_lessons_are_frozen_and_kept_from_other_units(system: System) -> None:
    frozen = post_frozen_report(system, first_year=2021, lessons=LESSONS)
    assert (frozen["first_year"], frozen["content"]["lessons"]) == (2021, LESSONS)
    assert frozen["checksum"] == checksum_of(frozen["content"])
    outsider = system.token("metrics:read membership:read", "1281")
    seen = system.call("GET", "metrics", f"/frozen-reports/{frozen['id']}", token=outsider).json()
    assert (seen["content"]["lessons"], seen["checksum"]) == (None, checksum_of(seen["content"]))
    post_frozen_report(system, 409, id=frozen["id"], first_year=2022)


def test_curves_cannot_give_the_table_endless_columns(system: System) -> None:
    curve = {"by": "unit", "name": "Malmö", "members": 40}
    curves = [curve | {"points": [{"months": n, "percent": 85}]} for n in range(1, 14)]
    refusal = post_frozen_report(system, 422, lessons=LESSONS | {"curves": curves})
    assert set(refusal["errors"]) == {"lessons.curves"}


def test_earlier_years_keep_departures_from_other_units(system: System) -> None:
    log_conversations(system)
    frozen = post_frozen_report(system, first_year=2023, year=2024)
    outsider = system.token("metrics:read membership:read", "1281")
    assert "members_left" in str(frozen["content"]["earlier_goals"])
    for path in (
        f"/frozen-reports/{frozen['id']}",
        "/annual-report?unit=1280&first_year=2023&year=2024",
    ):
        seen = system.call("GET", "metrics", path, token=outsider)
        assert seen.ok
        assert "members_left" not in seen.text


def test_first_year_cannot_follow_the_last(system: System) -> None:
    assert set(post_frozen_report(system, 422, first_year=2024)["errors"]) == {"first_year"}


def test_year_that_has_not_begun_cannot_be_frozen(system: System) -> None:
    assert set(post_frozen_report(system, 422, year=today().year + 1)["errors"]) == {"year"}


def test_database_rejects_changes_to_frozen_reports(metrics: Metrics, postgresql: Metrics) -> None:
    for database in (metrics.database, postgresql.database):
        request = FrozenReportRequest(year=TODAY.year)
        with database.transaction() as session:
            increment(session, "1001", "conversations.door", TODAY, 3)
            report = write_annual_report(
                session, load_tree(session), "SE", Period(TODAY.year, TODAY)
            )
            store_frozen_report(session, request, report, "somebody")
        for statement in ("UPDATE frozen_report SET content = '{}'", "DELETE FROM frozen_report"):
            with pytest.raises(DBAPIError, match="never changed"), database.transaction() as other:
                other.execute(text(statement))
        with database.read_only() as session:
            stored = json.loads(get_frozen_report(session, request.id).content)
        assert stored["months"][-1]["values"]["conversations"] == 3
    with pytest.raises(DBAPIError, match="never changed"), database.transaction() as session:
        session.execute(text("TRUNCATE frozen_report"))


def test_frozen_report_keeps_its_goals_after_programme_changes(metrics: Metrics) -> None:
    request = FrozenReportRequest(year=TODAY.year)
    with metrics.database.transaction() as session:
        increment(session, "1001", "activities.social", TODAY, 3)
        tree = load_tree(session)
        report = write_annual_report(session, tree, "SE", Period(TODAY.year, TODAY))
        store_frozen_report(session, request, report, "somebody")

    def read(caller: Caller) -> Any:
        with metrics.database.read_only() as session:
            response = redact_frozen_report(get_frozen_report(session, request.id), caller, tree)
        return json.loads(dumps(dump(FrozenReportResponse, response)))

    readers = [Caller("anna", frozenset({"metrics:read"}), unit, 0) for unit in ("SE", "1001")]
    before = [read(caller) for caller in readers]
    with patch.dict(GOALS, {"conversations": new_goal("guests", "conversations")}, clear=True):
        party, branch = after = [read(caller) for caller in readers]
    assert after == before
    goals = {goal["key"]: goal for goal in party["content"]["goals"]}
    kept = goals["local_activities"]
    assert kept["name"] == {"sv": "Lokala aktiviteter", "en": "Local activities"}
    assert kept["meaning"]["en"].startswith("Activities held this year")
    assert (kept["main"], kept["chapter"]) == (True, "activities")
    assert kept["part_names"] == {"social": {"sv": "Social aktivitet", "en": "Social activity"}}
    assert goals.keys() - {goal["key"] for goal in branch["content"]["goals"]} == {"members_left"}
