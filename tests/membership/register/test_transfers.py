"""Tests for transferring members between units."""

from datetime import date, timedelta
from uuid import uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree
from services.membership.register.new_memberships import join
from services.membership.roles.models import HeldRole
from tests.membership.factories.members import (
    clear_published,
    join_request,
    leave,
    published_events,
    transfer,
)
from tests.membership.factories.officers import acting_as, officer

DAY = date(2024, 8, 1)


@pytest.fixture
def member(database: Database, vault: Vault) -> Member:
    """A member of the Malmö branch who joined in May 2024."""
    with database.transaction() as session:
        created = join(session, lock_tree(session), join_request(), vault).value
        clear_published(session)
    return created


def test_transfer_event_names_old_and_new_unit(database: Database, member: Member) -> None:
    updated = transfer(database, member.id, "0114", DAY)
    moved = updated.value

    data = {"member_id": str(member.id), "from_unit": "1280", "to_unit": "0114"}
    assert updated.has_changed
    assert moved.unit == "0114"
    assert moved.status == "member"
    assert moved.joined_on == date(2024, 5, 6)
    assert published_events(database) == [("member_transferred", {**data, "on": "2024-08-01"})]


def test_transfer_is_idempotent(database: Database, member: Member) -> None:
    transfer(database, member.id, "0114", DAY)

    assert transfer(database, member.id, "0114", DAY).has_changed is False
    assert len(published_events(database)) == 1


def test_replayed_old_transfer_does_not_move_member_back(
    database: Database, member: Member
) -> None:
    transfer(database, member.id, "0114", DAY)
    transfer(database, member.id, "0115", DAY)

    with pytest.raises(Conflict, match="moved on since"):
        transfer(database, member.id, "0114", DAY)


def test_undone_transfer_can_be_made_again(database: Database, member: Member) -> None:
    transfer(database, member.id, "0114", DAY)
    transfer(database, member.id, "1280", DAY)

    assert transfer(database, member.id, "0114", DAY).value.unit == "0114"


def test_undone_transfer_allows_an_earlier_one(database: Database, member: Member) -> None:
    transfer(database, member.id, "0114", DAY)
    transfer(database, member.id, "1280", DAY)

    assert transfer(database, member.id, "0115", DAY - timedelta(days=1)).value.unit == "0115"


def test_every_transfer_is_stored(database: Database, member: Member) -> None:
    transfer(database, member.id, "0114", DAY)
    transfer(database, member.id, "1280", DAY + timedelta(days=9))

    with database.read_only() as session:
        transfers = session.scalars(select(Transfer).order_by(Transfer.id)).all()
    assert [(row.from_unit, row.to_unit) for row in transfers] == [
        ("1280", "0114"),
        ("0114", "1280"),
    ]


def test_registration_stays_idempotent_after_transfer(database: Database, vault: Vault) -> None:
    request = join_request()
    with database.transaction() as session:
        created = join(session, lock_tree(session), request, vault).value
    transfer(database, created.id, "0114", DAY)

    with database.transaction() as session:
        again = join(session, lock_tree(session), request, vault)

    assert again.value.unit == "0114"
    assert again.is_new is False


def test_transfer_to_current_unit_conflicts(database: Database, member: Member) -> None:
    with pytest.raises(Conflict):
        transfer(database, member.id, "1280", DAY)


def test_former_member_cannot_be_transferred(database: Database, member: Member) -> None:
    leave(database, member.id, DAY, "unpaid")

    with pytest.raises(Conflict):
        transfer(database, member.id, "0114", DAY)


@pytest.mark.parametrize("unit", ["nowhere", "SE", "skane"])
def test_transfer_to_unknown_or_non_local_unit_is_rejected(
    database: Database, member: Member, unit: str
) -> None:
    with pytest.raises(Invalid) as refused:
        transfer(database, member.id, unit, DAY)

    assert set(refused.value.errors) == {"unit"}


def test_transfer_to_closed_unit_is_rejected(database: Database, member: Member) -> None:
    with database.transaction() as session:
        request = UnitPatch(on=DAY, open=False, name=None, parent=None)
        change_unit(session, lock_tree(session), "0114", request)

    with pytest.raises(Invalid):
        transfer(database, member.id, "0114", DAY)


@pytest.mark.parametrize("on", [date(2024, 5, 5), clock.today() + timedelta(days=1)])
def test_transfer_date_must_be_between_join_date_and_today(
    database: Database, member: Member, on: date
) -> None:
    with pytest.raises(Invalid) as refused:
        transfer(database, member.id, "0114", on)

    assert set(refused.value.errors) == {"on"}
    assert published_events(database) == []


def test_transfer_cannot_predate_last_transfer(database: Database, member: Member) -> None:
    transfer(database, member.id, "0114", DAY)

    with pytest.raises(Invalid) as moving:
        transfer(database, member.id, "0115", DAY - timedelta(days=1))

    assert set(moving.value.errors) == {"on"}


def test_departure_after_transfer_is_published_with_new_unit(
    database: Database, member: Member
) -> None:
    transfer(database, member.id, "0114", DAY)
    leave(database, member.id, DAY, "unpaid")

    assert published_events(database)[-1][1]["unit"] == "0114"


def test_transferring_unknown_member_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound):
        transfer(database, Member(id=uuid4()).id, "0114", DAY)


@pytest.mark.parametrize(("role", "is_reopened"), [("chair", True), ("registrar", False)])
def test_move_back_reopens_an_officers_role_only_for_one_who_may_appoint(
    database: Database, vault: Vault, role: str, is_reopened: bool
) -> None:
    treasurer = officer(database, vault, "treasurer", "1280")
    transfer(database, treasurer, "0114", clock.today())

    with acting_as(uuid4(), "SE", role, reach="SE"):
        moved = transfer(database, treasurer, "1280", clock.today())

    assert (not moved.refusals) == is_reopened
    with database.read_only() as session:
        assert (session.scalar(select(HeldRole.ended_on)) is None) == is_reopened
