from contextlib import closing
from datetime import date
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from uuid import uuid4

import pytest

from infra import clock
from infra.domain.tree import Node, Tree
from samtal.demo import retention
from samtal.demo.members import ASSOCIATIONS
from services.access.sign_in.demo_roles import DEMO_BRANCH
from services.membership.member_details.member import Member
from services.membership.welcome.retention import describe_retention
from tests.samtal.demo.plans import bodies, first_run, on_any_day, plan_of, requests_of
from tests.support.databases import new_database


def stored_members(today: date) -> list[Member]:
    """Return the demo's members as rows, with the columns that retention reads."""
    sent = {request.path: request.body for request in requests_of(first_run(today))}
    members = []
    for body in bodies(today, "/members/batch"):
        values = {**body, **sent.get(f"/members/{body['id']}/leave", {})}
        columns = {name: values.get(name) for name in ("joined_on", "left_on", "paid_until")}
        columns |= {"unit": body["unit"], "joined_unit": body["unit"], "source": body["source"]}
        columns |= {"status": "left" if columns["left_on"] else "member"}
        columns |= {"departure_reason": values.get("reason"), "personal": b""}
        members.append(Member(id=uuid4(), interests=[], competences=[], **columns))
    return members


@on_any_day
def test_demo_branch_and_units_above_have_retention_curves(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, today: date
) -> None:
    monkeypatch.setattr(clock, "today", lambda: today)
    url, plan = f"sqlite:///{tmp_path}/membership.db", plan_of(today)
    client: Any = SimpleNamespace(settings=SimpleNamespace(database=lambda _: url))
    units = [(unit.code, unit.kind, unit.parent) for unit in plan.units]
    units += [(code, "association", DEMO_BRANCH) for code in ASSOCIATIONS]
    tree = Tree(
        [Node(code, code, kind, parent, None, True, date.min) for code, kind, parent in units]
    )
    with closing(new_database(url, "membership")) as database:
        with database.transaction() as session:
            session.add_all(stored_members(today))
        [fact] = retention.follow_members(plan)
        fact.steps[0](client)
        with database.read_only() as session:
            responses = [describe_retention(session, tree, unit, "unit") for unit in plan.demo.path]
    curves = [{p.months: p.percent for p in each.curves[0].points} for each in responses]
    assert all({12, 24, 36} <= curve.keys() for curve in curves), curves
    branch, district, _ = curves
    assert 50 < district[36] < branch[36] < 90
