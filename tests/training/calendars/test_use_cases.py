"""Tests which units can create a member's calendar, and when its access key expires."""

from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.errors import Forbidden, NotFound, Unauthorized
from infra.organisation.tree import Tree
from services.training.calendars.models import ParticipantCalendar
from services.training.calendars.use_cases import check_key, check_member_within, create_calendar
from tests.training.factories import MEMBER, OTHER, deliver, joined, left, merged, transferred

pytestmark = pytest.mark.usefixtures("fixed_now")

JOINED = date(2026, 1, 31)
LEFT = date(2026, 3, 1)


def create(
    session: Session, tree: Tree, unit: str, member_id: UUID = MEMBER
) -> tuple[ParticipantCalendar, str]:
    """Create a member's calendar on behalf of the unit. Returns (calendar, access key)."""
    calendar, key = create_calendar(session, tree, unit, member_id, uuid4())
    assert key is not None
    return calendar, key


def rejoin_elsewhere(session: Session) -> None:
    deliver(session, [joined(LEFT, unit="0180", previous_left_on=LEFT), left(LEFT)])


def test_unit_cannot_create_calendar_after_member_rejoins_elsewhere(
    session: Session, tree: Tree
) -> None:
    deliver(session, [joined(JOINED)])
    create(session, tree, "1280")
    rejoin_elsewhere(session)

    create(session, tree, "0180")
    for unit in ("1280", "skane"):
        with pytest.raises(Forbidden):
            create(session, tree, unit)


def test_only_unit_of_surviving_member_can_create_calendar(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), joined(JOINED, OTHER, unit="0180")])
    deliver(session, [merged()])

    create(session, tree, "0180")
    with pytest.raises(Forbidden):
        create(session, tree, "1280")


def test_branch_can_still_access_its_former_member(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED), left(LEFT)])

    check_member_within(session, tree, MEMBER, "1280")
    with pytest.raises(NotFound):
        check_member_within(session, tree, OTHER, "1280")


def test_key_expires_when_member_moves_out_of_issuing_unit(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED)])
    of_branch, of_district, of_party = (
        create(session, tree, unit) for unit in ("1280", "skane", "SE")
    )
    deliver(session, [transferred(date(2026, 2, 10), "1281")])

    for calendar, key in (of_district, of_party):
        check_key(session, tree, calendar, key)
    with pytest.raises(Unauthorized):
        check_key(session, tree, *of_branch)

    rejoin_elsewhere(session)

    check_key(session, tree, *of_party)
    with pytest.raises(Unauthorized):
        check_key(session, tree, *of_district)


def test_wrong_key_is_rejected(session: Session, tree: Tree) -> None:
    deliver(session, [joined(JOINED)])
    calendar, _ = create(session, tree, "1280")

    with pytest.raises(Unauthorized):
        check_key(session, tree, calendar, "another")
