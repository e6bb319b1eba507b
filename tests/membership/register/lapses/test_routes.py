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

    def members() -> tuple[Any, Any]:
        goal = ok(embedded.call("GET", "metrics", f"/goals/members_total?unit={BRANCH}"))
        return goal["value"], goal["lapsed"]

    preview = ok(registrar.call("GET", "membership", f"/lapses?unit={BRANCH}"))
    body = {"unit": BRANCH, "count": preview["to_end"]}
    ending = ok(registrar.call("POST", "membership", "/lapses/endings", body))
    embedded.settle()
    assert members() == (1, 0), "the membership has ended"

    ok(registrar.call("POST", "membership", f"/lapses/endings/{ending['id']}/undo", {}))
    embedded.settle()
    assert members() == (2, 1), "the member is back, and counts as lapsed"
