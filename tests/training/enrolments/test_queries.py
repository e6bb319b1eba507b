"""Tests which units reach a member."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.programme.tree import Tree
from services.training.enrolments.queries import check_member_within
from tests.training.factories import MEMBER, OTHER, deliver, joined, left

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

JOINED = date(2026, 1, 31)
LEFT = date(2026, 3, 1)


def test_only_new_unit_reaches_member_who_rejoins_elsewhere(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED)])
    deliver(session, [joined(LEFT, unit="0180", previous_left_on=LEFT), left(LEFT)])

    check_member_within(session, tree, MEMBER, "0180")
    for unit in ("1280", "skane"):
        with pytest.raises(NotFound):
            check_member_within(session, tree, MEMBER, unit)


def test_branch_can_still_access_its_former_member(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), left(LEFT)])

    check_member_within(session, tree, MEMBER, "1280")
    with pytest.raises(NotFound):
        check_member_within(session, tree, OTHER, "1280")
