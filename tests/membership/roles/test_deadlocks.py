"""Simultaneous changes of the same people's roles are both answered, on PostgreSQL."""

from collections.abc import Callable
from functools import partial
from uuid import UUID

import pytest
from sqlalchemy import select, text

from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from services.membership.register.merging.merges import merge_members
from services.membership.roles.boards import BoardRequest, BoardSeat, record_board
from services.membership.roles.corrections import lock_with_holders, void_role
from services.membership.roles.endings import end_role
from services.membership.roles.models import HeldRole
from services.membership.roles.successions import SuccessionRequest, replace_holder
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import create_member, seed_member
from tests.support.concurrency import run_interrupted, run_overlapping

ROLE_LOCK = "FROM held_role.*FOR UPDATE"


@pytest.fixture
def database(postgresql: Database) -> Database:
    with postgresql.transaction() as session:
        session.execute(text("TRUNCATE member CASCADE"))
    return postgresql


def appoint(database: Database, member_id: UUID, role: str, unit: str = "1280") -> HeldRole:
    return create_role(database, role_request(member_id, role=role, unit=unit)).value


def holders(database: Database) -> dict[str, UUID]:
    """Return the holder of each unit's only open role."""
    with database.read_only() as session:
        query = select(HeldRole.unit, HeldRole.member_id).filter_by(ended_on=None)
        return dict(session.execute(query).all())


def succeed(database: Database, old: HeldRole, member_id: UUID) -> None:
    request = SuccessionRequest(
        member_id=member_id, unit=old.unit, role=old.role, started_on=clock.today(), replaces=old.id
    )
    with database.transaction() as session:
        replace_holder(session, load_tree(session), request)


def elect(database: Database, old: HeldRole, member_id: UUID) -> None:
    seats = [BoardSeat(member_id=member_id, role=old.role)]
    request = BoardRequest(unit=old.unit, elected_on=clock.today(), seats=seats, outgoing=[old.id])
    with database.transaction() as session:
        record_board(session, load_tree(session), request)


@pytest.mark.parametrize("replace", [succeed, elect])
def test_two_chairs_can_replace_each_other_at_once(
    database: Database, vault: Vault, replace: Callable[[Database, HeldRole, UUID], None]
) -> None:
    anna = create_member(database, vault, email="anna@example.se").id
    bo = create_member(database, vault, name="Bo Berg", email="bo@example.se").id
    of_anna = appoint(database, anna, "chair")
    of_bo = appoint(database, bo, "chair", "skane")

    run_interrupted(
        database,
        partial(replace, database, of_anna, bo),
        partial(replace, database, of_bo, anna),
        after=ROLE_LOCK,
    )

    assert holders(database) == {"1280": bo, "skane": anna}


def test_one_role_can_be_voided_while_its_holders_other_role_ends(
    database: Database, vault: Vault
) -> None:
    anna = seed_member(database, vault)
    mistaken = appoint(database, anna, "chair")
    other = appoint(database, anna, "treasurer")

    def void() -> None:
        with database.transaction() as session:
            void_role(session, *lock_with_holders(session, HeldRole.id == mistaken.id))

    def end() -> None:
        with database.transaction() as session:
            end_role(session, get_row(session, HeldRole, other.id, lock=True), clock.today())

    run_interrupted(database, void, end, after="INSERT INTO fact_change")

    assert holders(database) == {}


def test_role_that_a_merge_has_just_moved_is_locked_with_its_new_holder(
    database: Database, vault: Vault
) -> None:
    duplicate_id = seed_member(database, vault)
    kept_id = seed_member(database, vault, name="Bo Berg")
    role_id = appoint(database, duplicate_id, "treasurer").id

    locking = run_overlapping(
        database,
        lambda session: merge_members(session, vault, duplicate_id, kept_id, lambda _: None),
        lambda session: lock_with_holders(session, HeldRole.id == role_id),
    )

    assert [held_role.member_id for held_role in locking.result()] == [kept_id]
