"""Tests for the access keys of calendar feeds."""

from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.errors import Conflict, Invalid, Unauthorized
from infra.validation.query_strings import UnitPageQuery
from services.campaign.members.changes import erase_members, merge_members
from services.campaign.yearly_plan.calendars import CalendarKey, check_key, create_key, list_keys
from tests.campaign.factories.wheel import unit_tree_of


def test_creator_of_key_follows_merge_and_erasure(session: Session) -> None:
    duplicate, member, other = uuid4(), uuid4(), uuid4()
    tree = unit_tree_of(session)
    for creator in (duplicate, other):
        create_key(session, tree, "1280", uuid4(), creator)

    merge_members(session, duplicate, member)
    assert set(session.scalars(select(CalendarKey.creator))) == {member, other}
    erase_members(session, {member})
    assert set(session.scalars(select(CalendarKey.creator))) == {None, other}


def test_key_is_valid_for_only_one_calendar(session: Session) -> None:
    key_id = uuid4()
    created, key = create_key(session, unit_tree_of(session), "1280", key_id)
    replayed, replayed_key = create_key(session, unit_tree_of(session), "1280", key_id)

    assert key is not None
    assert (replayed.id, replayed_key) == (created.id, None)
    assert key.encode() not in created.digest
    check_key(session, key, "1280")
    for unit in ("1281", "1280-rosengard", "skane", "SE", ""):
        with pytest.raises(Unauthorized):
            check_key(session, key, unit)
    with pytest.raises(Unauthorized):
        check_key(session, key[:-1], "1280")
    with pytest.raises(Conflict):
        create_key(session, unit_tree_of(session), "1281", key_id)


def test_revoking_key_leaves_other_keys_valid(session: Session) -> None:
    created, key = create_key(session, unit_tree_of(session), "1280", uuid4())
    _, other = create_key(session, unit_tree_of(session), "1280", uuid4())
    assert key is not None
    assert other is not None
    assert key != other

    stored = session.get_one(CalendarKey, created.id)
    stored.revoke()
    revoked = stored.revoked_at
    stored.revoke()
    session.flush()

    assert stored.revoked_at == revoked is not None
    check_key(session, other, "1280")
    with pytest.raises(Unauthorized):
        check_key(session, key, "1280")


def test_keys_are_listed_for_unit_and_its_descendants(session: Session) -> None:
    for unit in ("1280", "0180", "SE"):
        create_key(session, unit_tree_of(session), unit, uuid4())

    def seen(unit: str) -> list[str]:
        query = UnitPageQuery(unit=unit, limit=100, cursor=None)
        return [key.unit for key in list_keys(session, unit_tree_of(session), query).items]

    assert seen("SE") == ["SE", "0180", "1280"]
    assert seen("skane") == ["1280"]


def test_unknown_unit_or_key_is_refused(session: Session) -> None:
    with pytest.raises(Invalid):
        create_key(session, unit_tree_of(session), "nowhere", uuid4())
