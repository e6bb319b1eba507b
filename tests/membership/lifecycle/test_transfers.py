"""Tests for transferring members between units."""

from datetime import date, timedelta
from uuid import uuid4

import pytest
from sqlalchemy import select

from infra import clock
from infra.database import Database
from infra.errors import Conflict, Invalid, NotFound
from services.membership.lifecycle.joins import join
from services.membership.lifecycle.use_cases import end_membership, transfer_member
from services.membership.members.models import Member, Transfer
from services.membership.members.schemas import LeaveRequest, TransferRequest
from services.membership.personal_data.vault import Vault
from services.membership.units.schemas import UnitPatch
from services.membership.units.use_cases import change_unit, lock_tree
from tests.membership.sample_members import clear_published, joining, published

DAY = date(2024, 8, 1)


@pytest.fixture
def member(database: Database, vault: Vault) -> Member:
    """A member of the Malmö branch who joined in May 2024."""
    with database.transaction() as session:
        created, _ = join(session, lock_tree(session), joining(), vault)
        clear_published(session)
    return created


def move(database: Database, member: Member, unit: str, on: date = DAY) -> tuple[Member, bool]:
    """Transfer a member."""
    with database.transaction() as session:
        tree = lock_tree(session)
        return transfer_member(session, tree, member.id, TransferRequest(unit=unit, on=on))


def leave(database: Database, member: Member, left_on: date) -> None:
    """End the membership."""
    with database.transaction() as session:
        end_membership(session, member.id, LeaveRequest(left_on=left_on, reason="unpaid"))


def test_transfer_event_names_old_and_new_unit(database: Database, member: Member) -> None:
    moved, new = move(database, member, "0114")

    data = {"member_id": str(member.id), "from_unit": "1280", "to_unit": "0114"}
    assert new
    assert (moved.unit, moved.status, moved.joined_on) == ("0114", "member", date(2024, 5, 6))
    assert published(database) == [("member_transferred", {**data, "on": "2024-08-01"})]


def test_transfer_is_idempotent(database: Database, member: Member) -> None:
    move(database, member, "0114")

    assert move(database, member, "0114")[1] is False
    assert len(published(database)) == 1


def test_replayed_old_transfer_does_not_move_member_back(
    database: Database, member: Member
) -> None:
    move(database, member, "0114")
    move(database, member, "0115")
    leave(database, member, DAY)

    repeated, new = move(database, member, "0114")

    assert (repeated.unit, repeated.status, new) == ("0115", "left", False)


def test_every_transfer_is_stored(database: Database, member: Member) -> None:
    move(database, member, "0114")
    move(database, member, "1280", DAY + timedelta(days=9))

    with database.read_only() as session:
        transfers = session.scalars(select(Transfer).order_by(Transfer.id)).all()
    assert [(row.from_unit, row.to_unit) for row in transfers] == [
        ("1280", "0114"),
        ("0114", "1280"),
    ]


def test_replayed_join_after_transfer_returns_stored_member(
    database: Database, vault: Vault
) -> None:
    request = joining()
    with database.transaction() as session:
        created, _ = join(session, lock_tree(session), request, vault)
    move(database, created, "0114")

    with database.transaction() as session:
        again, new = join(session, lock_tree(session), request, vault)

    assert (again.unit, new) == ("0114", False)


def test_transfer_to_current_unit_conflicts(database: Database, member: Member) -> None:
    with pytest.raises(Conflict):
        move(database, member, "1280")


def test_former_member_cannot_be_transferred(database: Database, member: Member) -> None:
    leave(database, member, DAY)

    with pytest.raises(Conflict):
        move(database, member, "0114")


@pytest.mark.parametrize("unit", ["nowhere", "SE", "skane"])
def test_transfer_rejects_party_district_or_unknown_unit(
    database: Database, member: Member, unit: str
) -> None:
    with pytest.raises(Invalid) as refused:
        move(database, member, unit)

    assert set(refused.value.errors) == {"unit"}


def test_transfer_to_closed_unit_is_rejected(database: Database, member: Member) -> None:
    with database.transaction() as session:
        request = UnitPatch(on=DAY, open=False, name=None, parent=None)
        change_unit(session, lock_tree(session), "0114", request)

    with pytest.raises(Invalid):
        move(database, member, "0114")


@pytest.mark.parametrize("on", [date(2024, 5, 5), clock.today() + timedelta(days=1)])
def test_transfer_before_joining_or_in_future_is_rejected(
    database: Database, member: Member, on: date
) -> None:
    with pytest.raises(Invalid) as refused:
        move(database, member, "0114", on)

    assert set(refused.value.errors) == {"on"}
    assert published(database) == []


def test_transfer_or_leave_cannot_predate_last_transfer(database: Database, member: Member) -> None:
    move(database, member, "0114")

    with pytest.raises(Invalid) as moving:
        move(database, member, "0115", DAY - timedelta(days=1))
    with pytest.raises(Invalid) as leaving:
        leave(database, member, DAY - timedelta(days=1))

    assert set(moving.value.errors) == {"on"}
    assert set(leaving.value.errors) == {"left_on"}


def test_leave_after_transfer_is_published_with_new_unit(
    database: Database, member: Member
) -> None:
    move(database, member, "0114")
    leave(database, member, DAY)

    assert published(database)[-1][1]["unit"] == "0114"


def test_transferring_unknown_member_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound):
        move(database, Member(id=uuid4()), "0114")
