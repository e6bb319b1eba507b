"""Lapsed memberships are ended and restored by the job, and the goal board follows."""

from typing import Any

import pytest

from infra.localisation.clock import today
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch

BRANCH = unused_branch()


@pytest.mark.slow
def test_goal_board_follows_an_ending_and_its_undoing(embedded: System) -> None:
    year = today().year - 2
    registrar = signed_in(embedded, "registrar", BRANCH, paid_until=str(today()))
    Member(embedded, BRANCH, joined_on=f"{year}-01-10", paid_until=f"{year}-12-31")

    def members_goal() -> Any:
        return ok(embedded.call("GET", "metrics", f"/goals/members_total?unit={BRANCH}"))

    preview = ok(registrar.call("GET", "membership", f"/lapses?unit={BRANCH}"))
    body = {"unit": BRANCH, "count": preview["to_end"]}
    ending = ok(registrar.call("POST", "membership", "/lapses/endings", body))
    embedded.settle()
    goal = members_goal()
    assert goal["value"] == 1, "the membership has ended"
    assert goal["lapsed"] == 0

    ok(registrar.call("POST", "membership", f"/lapses/endings/{ending['id']}/undo", {}))
    embedded.settle()
    goal = members_goal()
    assert goal["value"] == 2, "the member is back"
    assert goal["lapsed"] == 1, "the member counts as lapsed"
