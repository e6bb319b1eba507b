from datetime import date, datetime
from pathlib import Path
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.config import DEMO_CALLER, DEMO_FILE
from infra.localisation.clock import TIME_ZONE, now, today
from infra.programme.tree import ROOT, Node, Tree
from services.access.demo.roles import (
    DEMO_BRANCH,
    DEMO_ROLES,
    find_canvass_end,
    list_demo_roles,
    read_progress,
)
from services.access.roles.holders import KnownRole
from tests.access.client import Device, Member, ok
from tests.conftest import System

TREE = Tree([Node(code, code, "branch", None, None, True, date.min) for _, code in DEMO_ROLES])


def ready(session: Session, tree: Tree, progress: float) -> list[tuple[str, str]]:
    return [
        (demo_role.role, demo_role.unit)
        for demo_role in list_demo_roles(session, tree, progress)
        if demo_role.is_ready
    ]


@pytest.mark.parametrize(("state", "progress"), [('{"progress": 0}', 0), ("{}", 1)])
def test_progress_is_complete_unless_stated(tmp_path: Path, state: str, progress: float) -> None:
    (tmp_path / DEMO_FILE).write_text(state)
    assert read_progress(tmp_path) == progress


@pytest.mark.parametrize(("hour", "day"), [(2, 5), (14, 5), (21, 6), (23, 6)])
def test_volunteer_link_expires_in_the_evening(hour: int, day: int) -> None:
    end = find_canvass_end(datetime(2026, 5, 5, hour, 21, tzinfo=TIME_ZONE))
    assert end == datetime(2026, 5, day, 21, tzinfo=TIME_ZONE)


def test_roles_are_listed_before_units_exist(session: Session) -> None:
    roles = list_demo_roles(session, Tree([]), 0)
    assert [(role.unit_name, role.is_ready) for role in roles] == [(None, False)] * len(DEMO_ROLES)


def test_only_held_roles_are_ready_before_completion(session: Session) -> None:
    assert ready(session, TREE, 0.5) == []
    ids = {"role_id": uuid4(), "member_id": uuid4()}
    session.add(KnownRole(**ids, role="chair", unit=ROOT, started_on=today(), changed_at=now()))
    assert ready(session, TREE, 0.5) == [("chair", ROOT)]
    assert ready(session, TREE, 1) == list(DEMO_ROLES)


def test_roles_cannot_be_tried_outside_the_demo(embedded: System, device: Device) -> None:
    assert ok(embedded.call("GET", "access", "/demo-roles"))["roles"] == []
    assert device.use_demo_role("volunteer").status_code == 404


@pytest.mark.usefixtures("set_progress")
def test_roles_cannot_be_tried_through_a_proxy(device: Device) -> None:
    assert device.use_demo_role("volunteer", Via="1.1 proxy").status_code == 404


@pytest.mark.usefixtures("set_progress")
def test_new_role_ends_earlier_sessions(embedded: System, device: Device) -> None:
    Member(embedded, DEMO_BRANCH)
    ok(device.use_demo_role("member"))
    ok(device.post("/access/me/token"))
    ok(device.open(ok(device.use_demo_role("volunteer"))["token"]))
    assert device.post("/access/me/token").status_code == 401
    device.token()
    ok(device.use_demo_role("member"))
    assert device.post("/access/token").status_code == 401


@pytest.mark.usefixtures("set_progress")
def test_demo_takes_batches_only_from_its_player(embedded: System) -> None:
    tokens = (embedded.token(), embedded.token(subject=DEMO_CALLER))
    responses = [
        embedded.call("POST", "membership", "/members/batch", {"items": [{}]}, token)
        for token in tokens
    ]
    assert [response.status_code for response in responses] == [403, 200]
