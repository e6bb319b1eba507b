"""Tests for the link tokens of calendar feeds."""

from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, Unauthorized
from infra.validation.query_strings import UnitPageQuery
from services.campaign.annual_plans.calendars.tokens import (
    CalendarToken,
    check_token,
    create_token,
    list_tokens,
)
from services.campaign.members.changes import erase_members
from services.campaign.members.merges import merge_members
from tests.campaign.factories.annual_plan import unit_tree_of


def test_creator_of_token_follows_merge_and_erasure(session: Session) -> None:
    duplicate = uuid4()
    member = uuid4()
    other = uuid4()
    tree = unit_tree_of(session)
    for creator in (duplicate, other):
        create_token(session, tree, "1280", uuid4(), creator)

    merge_members(session, duplicate, member)
    assert set(session.scalars(select(CalendarToken.creator))) == {member, other}
    erase_members(session, {member})
    assert set(session.scalars(select(CalendarToken.creator))) == {None, other}


def test_token_is_valid_for_only_one_calendar(session: Session) -> None:
    token_id = uuid4()
    created, token = create_token(session, unit_tree_of(session), "1280", token_id)
    replayed, replayed_token = create_token(session, unit_tree_of(session), "1280", token_id)

    assert token is not None
    assert replayed.id == created.id
    assert replayed_token is None
    assert token.encode() not in created.digest
    check_token(session, token, "1280")
    for unit in ("1281", "1280-rosengard", "skane", "SE", ""):
        with pytest.raises(Unauthorized):
            check_token(session, token, unit)
    with pytest.raises(Unauthorized):
        check_token(session, token[:-1], "1280")
    with pytest.raises(Conflict):
        create_token(session, unit_tree_of(session), "1281", token_id)


def test_revoking_token_leaves_other_tokens_valid(session: Session) -> None:
    created, token = create_token(session, unit_tree_of(session), "1280", uuid4())
    _, other = create_token(session, unit_tree_of(session), "1280", uuid4())
    assert token is not None
    assert other is not None
    assert token != other

    stored = session.get_one(CalendarToken, created.id)
    stored.revoke()
    revoked = stored.revoked_at
    stored.revoke()
    session.flush()

    assert stored.revoked_at == revoked is not None
    check_token(session, other, "1280")
    with pytest.raises(Unauthorized):
        check_token(session, token, "1280")


def test_tokens_are_listed_for_unit_and_its_descendants(session: Session) -> None:
    for unit in ("1280", "0180", "SE"):
        create_token(session, unit_tree_of(session), unit, uuid4())

    def seen(unit: str) -> list[str]:
        query = UnitPageQuery(unit=unit, limit=100, cursor=None)
        return [token.unit for token in list_tokens(session, unit_tree_of(session), query).items]

    assert seen("SE") == ["SE", "0180", "1280"]
    assert seen("skane") == ["1280"]


def test_unknown_unit_or_token_is_refused(session: Session) -> None:
    with pytest.raises(Invalid):
        create_token(session, unit_tree_of(session), "nowhere", uuid4())
