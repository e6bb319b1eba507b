"""Tests which units reach a member, and when the key of their calendar stops working."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from infra.errors import Forbidden, NotFound, Unauthorized
from infra.organisation.tree import Tree
from services.training.enrolments.calendars import (
    ParticipantCalendar,
    check_member_within,
    owner_of_key,
)
from tests.training.factories import MEMBER, OTHER, deliver, joined, left, merged

pytestmark = pytest.mark.usefixtures("fixed_now")

JOINED = date(2026, 1, 31)
LEFT = date(2026, 3, 1)


def test_only_new_unit_reaches_member_who_rejoins_elsewhere(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED)])
    deliver(session, [joined(LEFT, unit="0180", previous_left_on=LEFT), left(LEFT)])

    check_member_within(session, tree, MEMBER, "0180")
    for unit in ("1280", "skane"):
        with pytest.raises(Forbidden):
            check_member_within(session, tree, MEMBER, unit)


def test_branch_can_still_access_its_former_member(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), left(LEFT)])

    check_member_within(session, tree, MEMBER, "1280")
    with pytest.raises(NotFound):
        check_member_within(session, tree, OTHER, "1280")


def test_key_of_merged_duplicate_stops_working(session: Session) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER, unit="0180")])
    key = str(ParticipantCalendar.replace(session, MEMBER, "training").address).partition("=")[2]
    assert owner_of_key(session, key) == MEMBER

    deliver(session, [merged()])
    with pytest.raises(Unauthorized):
        owner_of_key(session, key)
