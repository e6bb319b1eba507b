"""Tests that snapshots freeze the goal board on a given day and cannot be changed."""

import json
from datetime import date
from hashlib import sha256
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from infra.database import Database
from infra.organisation.tree import Node, Tree
from infra.validation.schema import load
from services.metrics.counters.models import Increment
from services.metrics.counters.use_cases import add_increments, load_history
from services.metrics.goals.reader import GoalReader
from services.metrics.programme.goals import GOALS
from services.metrics.programme.period import Period
from services.metrics.snapshots.schemas import FrozenResponse, SnapshotRequest
from services.metrics.snapshots.use_cases import freeze_goals, get_snapshot, store_snapshot
from services.metrics.targets.use_cases import set_target
from tests.conftest import System
from tests.metrics.factories import fetch_goal
from tests.metrics.feeds import Metrics
from tests.switches import count_switches


def post_snapshot(system: System, name: str, status: int = 201, **changes: Any) -> dict[str, Any]:
    """Request a snapshot of 2023, check the status code and return the response body."""
    response = system.call("POST", "metrics", "/snapshots", {"name": name, "year": 2023, **changes})
    assert response.status_code == status, response.text
    snapshot: dict[str, Any] = response.json()
    return snapshot


def test_snapshot_is_unaffected_by_later_events(system: System) -> None:
    name = f"kongress-{uuid4().hex}"
    first = post_snapshot(system, name)
    assert first["content"]["as_of"] == "2023-12-31"
    frozen = {each["unit"]: each["goals"] for each in first["content"]["units"]}
    assert len(frozen) == 317
    assert {"SE", "skane", "1280"} <= set(frozen)
    shown = system.call("GET", "metrics", "/goals?unit=1280&year=2023").json()["goals"]
    assert frozen["1280"] == shown

    before = fetch_goal(system, "conversations", "1280", 2023)["value"]
    report = {"id": str(uuid4()), "unit": "1280", "arena": "door", "held_on": "2023-05-01"}
    assert system.call("POST", "campaign", "/conversations", {**report, "count": 7}).ok
    system.settle()

    assert fetch_goal(system, "conversations", "1280", 2023)["value"] == before + 7
    assert post_snapshot(system, name, status=200) == first
    assert system.call("GET", "metrics", f"/snapshots/{name}").json() == first


def test_checksum_is_sha256_of_canonical_content(system: System) -> None:
    snapshot = post_snapshot(system, f"kongress-{uuid4().hex}", unit="skane")
    plain = json.dumps(
        snapshot["content"], sort_keys=True, separators=(",", ":"), ensure_ascii=False
    ).encode()
    assert snapshot["checksum"] == sha256(plain).hexdigest()


@pytest.mark.parametrize(
    ("scopes", "unit", "readable"),
    [("", "skane", set()), ("membership:read", "1280", {"1280"})],
)
def test_snapshot_hides_leaver_counts_from_unauthorised_callers(
    system: System, scopes: str, unit: str, readable: set[str]
) -> None:
    name = f"kongress-{uuid4().hex}"
    content = post_snapshot(system, name, unit="skane")["content"]
    for each in content["units"]:
        (left,) = (goal for goal in each["goals"] if goal["key"] == "members_left")
        if each["unit"] not in readable:
            each["goals"].remove(left)
    token = system.token(f"metrics:read {scopes}", unit)
    snapshot = system.call("GET", "metrics", f"/snapshots/{name}?unit=skane", token=token).json()
    assert snapshot["content"] == content
    plain = json.dumps(content, sort_keys=True, separators=(",", ":"), ensure_ascii=False)
    assert snapshot["checksum"] == sha256(plain.encode()).hexdigest()


def test_snapshot_includes_leavers_even_if_creator_cannot_see_them(system: System) -> None:
    body = {"name": f"kongress-{uuid4().hex}", "year": 2023, "unit": "1280"}
    token = system.token("metrics:targets", "1280")
    first, replay = (system.call("POST", "metrics", "/snapshots", body, token) for _ in range(2))
    assert (first.status_code, replay.status_code) == (201, 200)
    assert first.json() == replay.json()
    assert "members_left" not in first.text
    path = f"/snapshots/{body['name']}?unit=1280"
    whole = system.call("GET", "metrics", path)
    assert "members_left" in whole.text
    assert whole.json()["checksum"] != first.json()["checksum"]
    officer = system.token("metrics:read membership:read", "1280")
    assert system.call("GET", "metrics", path, token=officer).json() == whole.json()


def test_snapshot_name_is_unique_within_its_unit(system: System) -> None:
    name = f"kongress-{uuid4().hex}"
    post_snapshot(system, name, unit="1280")
    post_snapshot(system, name, unit="1280", status=200)
    assert system.call("GET", "metrics", f"/snapshots/{name}").status_code == 404
    of_district = post_snapshot(system, name, unit="skane")
    assert system.call("GET", "metrics", f"/snapshots/{name}?unit=skane").json() == of_district
    post_snapshot(system, name, unit="1280", as_of="2023-05-01", status=409)


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("name", "Kongressen 2023"),
        ("name", ""),
        ("name", "kongress\n"),
        ("unit", "nowhere"),
        ("year", 1899),
        ("year", 3000),
        ("year", "2023"),
        ("as_of", "2022-12-31"),
        ("as_of", "2099-01-01"),
    ],
)
def test_invalid_snapshot_field_returns_422(system: System, field: str, value: object) -> None:
    body = {"name": f"kongress-{uuid4().hex}", "year": 2023, field: value}
    response = system.call("POST", "metrics", "/snapshots", body)
    assert response.status_code == 422
    assert set(response.json()["errors"]) == {field}


def test_creating_snapshot_requires_targets_scope(system: System) -> None:
    body = {"name": f"kongress-{uuid4().hex}", "year": 2023, "unit": "1280"}
    for scope, unit in (("metrics:read", "SE"), ("metrics:targets", "0114")):
        token = system.token(scope, unit)
        assert system.call("POST", "metrics", "/snapshots", body, token).status_code == 403
    assert system.call("GET", "metrics", f"/snapshots/{body['name']}?unit=1280").status_code == 404
    token = system.token("metrics:targets", "skane")
    assert system.call("POST", "metrics", "/snapshots", body, token).status_code == 201


def assert_snapshot_is_immutable(database: Database) -> None:
    request = load(SnapshotRequest, {"name": "kongress", "unit": "SE", "year": 2023})
    content = FrozenResponse(unit="SE", year=2023, as_of=date(2023, 12, 31), units=[])
    with database.transaction() as session:
        store_snapshot(session, request, content, "somebody")
    for statement in ("UPDATE snapshot SET content = '{}'", "DELETE FROM snapshot"):
        with pytest.raises(DBAPIError, match="never changed"), database.transaction() as session:
            session.execute(text(statement))
    with database.read_only() as session:
        stored = json.loads(get_snapshot(session, "SE", "kongress").content)
    assert stored == {"unit": "SE", "year": 2023, "as_of": "2023-12-31", "units": []}


def test_snapshot_checksum_is_stable_across_releases(database: Database) -> None:
    day = date(2023, 5, 1)
    counts = {"conversations.door": 3, "member_education.due": 4, "member_education.on_time": 3}
    tree = Tree([Node("1280", "Malmö", "branch", None, None, True, date(1900, 1, 1))])
    request = load(SnapshotRequest, {"name": "kongress", "unit": "1280", "year": 2023})
    with database.transaction() as session:
        increments = [Increment("1280", measure, day, count) for measure, count in counts.items()]
        add_increments(session, load_history(session), increments)
        set_target(session, GOALS["conversations"], 2023, "1280", 365, local=False, by="anna")
        reader = GoalReader(session, tree, Period(2023, date(2023, 12, 31)))
        content = freeze_goals(reader, "1280")
        # A snapshot lists every goal. Without those added since, its bytes must be the same.
        (unit,) = content.units
        unit.goals[:] = [goal for goal in unit.goals if goal.key != "members_welcomed"]
        snapshot, _ = store_snapshot(session, request, content, "anna")
    assert snapshot.checksum == "83ba0e9a0e6edd9d2d01b04ee48eacfdf3648e51cafc15cbc3d46febfa59d947"


def test_database_rejects_changes_to_snapshots(metrics: Metrics, postgresql: Metrics) -> None:
    assert_snapshot_is_immutable(metrics.database)
    assert_snapshot_is_immutable(postgresql.database)
    with (
        pytest.raises(DBAPIError, match="never changed"),
        postgresql.database.transaction() as session,
    ):
        session.execute(text("TRUNCATE snapshot"))


def test_large_snapshot_does_not_block_other_requests(database: Database) -> None:
    since = date(1900, 1, 1)
    districts = [Node(f"d-{n}", "Norr", "district", "SE", None, True, since) for n in range(40)]
    tree = Tree([Node("SE", "Partiet", "party", None, None, True, since), *districts])
    with database.read_only() as session, count_switches() as switches:
        content = freeze_goals(GoalReader(session, tree, Period(2023, date(2023, 12, 31))), "SE")
    assert (len(content.units), switches.call_count) == (41, 1)
