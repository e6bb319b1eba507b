"""Tests that nobody takes over or removes a role by changing its holder's record."""

from collections.abc import Callable
from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden
from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.merges import merge_on_request
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree
from services.membership.register.departures import DeparturesRequest, end_memberships
from services.membership.roles.corrections import void_role
from services.membership.roles.endings import end_role
from services.membership.roles.member_changes import export_roles
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorship_upkeep import lock_open_mentorships
from tests.membership.concurrency import locked
from tests.membership.factories.changes import LATER, LEFT, Changes
from tests.membership.factories.held_roles import (
    create_mentorship,
    create_role,
    mentorship_request,
    role_request,
)
from tests.membership.factories.members import personal_number_of, published_events
from tests.membership.factories.officers import acting_as, as_system, officer
from tests.support.concurrency import run_overlapping

pytestmark = pytest.mark.slow

Change = Callable[[Changes, UUID], object]
OTHER = uuid4()

OF_CURRENT: dict[str, Change] = {
    "address": lambda do, holder: do.edit(holder, email="ny@example.se"),
    "no address": lambda do, holder: do.edit(holder, email=None),
    "name": lambda do, holder: do.edit(holder, name="Någon Annan"),
    "member number": lambda do, holder: do.edit(holder, member_number="17"),
    "number": lambda do, holder: do.edit(holder, personal_number=personal_number_of("19800102")),
    "leave": Changes.leave,
    "transfer": Changes.transfer,
    "correction": lambda do, holder: do.correct(holder, joined_on=date(2024, 1, 1)),
    "merged away": lambda do, holder: do.merge(holder, OTHER),
    "merged into": lambda do, holder: do.merge(OTHER, holder),
}
OF_FORMER: dict[str, Change] = {
    "former address": OF_CURRENT["address"],
    "void leave": Changes.void_departure,
    "day of leave": lambda do, holder: do.correct(holder, left_on=LATER),
    "rejoin": Changes.rejoin,
    "erase": Changes.erase,
}
OF_MERGED: dict[str, Change] = {"void merge": Changes.void_merge}
CHANGES = OF_CURRENT | OF_FORMER | OF_MERGED
DEPARTURE_CELLS = {"left_on": str(LEFT), "reason": "unpaid"}


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def role_id_of(database: Database, member_id: UUID) -> UUID:
    with database.read_only() as session:
        return session.scalars(select(HeldRole.id).where(HeldRole.member_id == member_id)).one()


def end_role_of(database: Database, member_id: UUID) -> None:
    role_id = role_id_of(database, member_id)
    with database.transaction() as session:
        end_role(session, locked(session, HeldRole, role_id), LEFT)


def void_role_of(database: Database, member_id: UUID) -> None:
    role_id = role_id_of(database, member_id)
    with database.transaction() as session:
        void_role(session, locked(session, HeldRole, role_id))


@pytest.mark.parametrize("name", CHANGES)
def test_only_who_could_appoint_changes_a_holder(do: Changes, name: str) -> None:
    holder = officer(do.database, do.vault, "registrar", "skane")
    create_role(do.database, role_request(holder, role="union_leader"))
    below, above = (officer(do.database, do.vault, "chair", unit) for unit in ("1280", "skane"))
    do.join(id=OTHER)
    if name in OF_FORMER:
        do.leave(holder)
    if name in OF_MERGED:
        do.merge(holder, OTHER)
    before = published_events(do.database)

    for caller in (
        acting_as(uuid4(), "SE", "registrar", reach="SE"),
        acting_as(below, "1280", "chair", reach="SE"),
        acting_as(holder, "1280", "registrar", reach="1280"),
        as_system("membership:write", "membership:personal"),
    ):
        with caller, pytest.raises(Forbidden, match="holds a role"):
            CHANGES[name](do, holder)

    assert published_events(do.database) == before
    with acting_as(above, "skane", "chair"):
        CHANGES[name](do, holder)


@pytest.mark.parametrize("cells", [{"email": "ny@example.se"}, {"unit": "1281"}, DEPARTURE_CELLS])
def test_only_who_could_appoint_imports_a_holders_cells(do: Changes, cells: dict[str, str]) -> None:
    holder = officer(do.database, do.vault, "registrar", "skane")
    below, above = (officer(do.database, do.vault, "chair", unit) for unit in ("1280", "skane"))
    before = published_events(do.database)

    for caller in (
        acting_as(uuid4(), "SE", "registrar", reach="SE"),
        acting_as(below, "1280", "chair", reach="SE"),
        as_system("membership:write", "membership:personal"),
    ):
        with caller:
            assert do.apply_row(holder, **cells) == "unchanged"

    assert published_events(do.database) == before
    with acting_as(above, "skane", "chair"):
        assert do.apply_row(holder, **cells) == ("unchanged" if "left_on" in cells else "changed")


@pytest.mark.parametrize("cells", [{"unit": "1281"}, DEPARTURE_CELLS])
def test_officers_import_ends_no_role_but_makes_the_rows_other_changes(
    do: Changes, cells: dict[str, str]
) -> None:
    chair = officer(do.database, do.vault, "chair", "1280")

    with acting_as(uuid4(), "skane", "chair"):
        assert do.apply_row(chair, **cells, email="ny@example.se") == "changed"

    with do.database.read_only() as session:
        assert session.scalars(select(HeldRole.ended_on)).all() == [None]


def test_ending_several_memberships_passes_over_officers(do: Changes) -> None:
    chair = officer(do.database, do.vault, "chair", "1280")
    mentor = officer(do.database, do.vault, "mentor", "1280")
    request = DeparturesRequest(member_ids=[chair, mentor], left_on=LEFT, reason="unpaid")

    with acting_as(chair, "1280", "chair", reach="1280"), do.database.transaction() as session:
        members = [locked(session, Member, member_id) for member_id in request.member_ids]
        assert end_memberships(session, members, request).ended_ids == [mentor]


UNIT_MOVES: dict[str, Callable[[Session], object]] = {
    "move": lambda session: change_unit(
        session, lock_tree(session), "1280", UnitPatch(parent="gotland", on=clock.today())
    ),
    "merge": lambda session: merge_on_request(session, lock_tree(session), "1280", "0114"),
}


@pytest.mark.parametrize("name", UNIT_MOVES)
def test_branch_does_not_take_the_districts_chair_away(do: Changes, name: str) -> None:
    officer(do.database, do.vault, "chair", "skane")

    with (
        acting_as(uuid4(), "SE", "chair"),
        pytest.raises(Conflict, match="roles in a unit above"),
        do.database.transaction() as session,
    ):
        UNIT_MOVES[name](session)


@pytest.mark.parametrize("name", UNIT_MOVES)
def test_branch_that_leaves_ends_its_mentorships_in_the_district(do: Changes, name: str) -> None:
    mentor = officer(do.database, do.vault, "mentor", "skane", home="1281")
    create_mentorship(do.database, mentorship_request(mentor, do.join(), unit="skane"))

    with acting_as(uuid4(), "SE", "chair"), do.database.transaction() as session:
        UNIT_MOVES[name](session)
        assert lock_open_mentorships(session, mentor) == []


def test_holder_changes_own_address_but_moves_no_role(do: Changes) -> None:
    holder = officer(do.database, do.vault, "registrar", "skane")
    friend = do.join()

    with acting_as(holder, "skane", "registrar", reach="skane"):
        do.edit(holder, email="egen@example.se")
        with pytest.raises(Forbidden):
            do.merge(holder, friend)
        do.leave(holder)
        for change in OF_FORMER.values():
            with pytest.raises(Forbidden):
                change(do, holder)


def test_registrar_changes_what_gives_no_rights(do: Changes) -> None:
    holder = officer(do.database, do.vault, "chair", "SE", email="ord@example.se")
    former = officer(do.database, do.vault, "chair", "skane")
    end_role_of(do.database, former)
    leader = officer(do.database, do.vault, "activity_leader", "1280")
    same = {"email": "ord@example.se", "unit": "1280"}

    with acting_as(uuid4(), "1280", "registrar"):
        assert do.apply_row(holder, **same) == "unchanged"
        assert do.apply_row(holder, **same, phone="0701740605") == "changed"
        do.edit(holder, email="ord@example.se", paid_until=LATER)
        for member_id in (former, leader):
            assert do.apply_row(member_id, email=f"{member_id}@example.se") == "changed"
            do.leave(member_id)
            do.erase(member_id)


def test_departure_before_a_return_reopens_roles_only_for_chairs(do: Changes) -> None:
    holder = officer(do.database, do.vault, "chair", "skane")
    do.leave(holder)
    do.rejoin(holder)

    with acting_as(uuid4(), "1280", "registrar"), pytest.raises(Forbidden):
        do.void_departure(holder)


REMOVALS: dict[str, Change] = {
    "end": lambda do, chair: end_role_of(do.database, chair),
    "void": lambda do, chair: void_role_of(do.database, chair),
    **{name: OF_CURRENT[name] for name in ("leave", "merged away")},
}


@pytest.mark.parametrize("name", REMOVALS)
def test_only_the_operator_removes_the_last_chair(do: Changes, name: str) -> None:
    first, second = (officer(do.database, do.vault, "chair", "SE") for _ in range(2))
    do.join(id=OTHER)
    with acting_as(first, "SE", "chair", reach="SE"):
        end_role_of(do.database, second)
        with pytest.raises(Conflict, match="last chair"):
            REMOVALS[name](do, first)

    with as_system("membership:appoint"):
        REMOVALS[name](do, first)


def test_import_leaves_out_the_last_chairs_departure(do: Changes) -> None:
    chair = officer(do.database, do.vault, "chair", "SE")

    with acting_as(chair, "SE", "chair", reach="SE"):
        assert do.apply_row(chair, **DEPARTURE_CELLS) == "unchanged"
    with as_system("membership:appoint"):
        assert do.apply_row(chair, **DEPARTURE_CELLS) == "ended"


def test_vice_chair_counts_as_the_last_chair(do: Changes) -> None:
    chair, vice = (officer(do.database, do.vault, role, "SE") for role in ("chair", "vice_chair"))

    with acting_as(vice, "SE", "vice_chair", reach="SE"):
        end_role_of(do.database, chair)
        with pytest.raises(Conflict, match="last chair"):
            end_role_of(do.database, vice)


def test_role_of_an_earlier_programme_is_exported_and_merged(do: Changes) -> None:
    holder = officer(do.database, do.vault, "registrar", "1280")
    target = do.join()
    end_role_of(do.database, holder)
    role_id = role_id_of(do.database, holder)
    with do.database.transaction() as session:
        locked(session, HeldRole, role_id).role = "archivist"

    do.merge(holder, target)

    with do.database.read_only() as session:
        [row] = export_roles(session, do.vault, target)
    assert row["role"] == "archivist"
    void_role_of(do.database, target)


def test_last_chair_moves_but_keeps_the_role(do: Changes) -> None:
    duplicate = officer(do.database, do.vault, "chair", "SE")
    chair = do.join()
    do.merge(duplicate, chair)

    with acting_as(chair, "SE", "chair", reach="SE"):
        do.transfer(chair)
        with pytest.raises(Conflict, match="last chair"):
            do.void_merge(duplicate)


def test_two_last_chairs_cannot_step_down_at_once(small_postgresql: Database, vault: Vault) -> None:
    def stepping_down() -> Callable[[Session], None]:
        chair = officer(small_postgresql, vault, "chair", "SE", home="0001")
        role_id = role_id_of(small_postgresql, chair)

        def work(session: Session) -> None:
            with acting_as(chair, "SE", "chair"):
                end_role(session, locked(session, HeldRole, role_id), LEFT)

        return work

    with pytest.raises(Conflict, match="last chair"):
        run_overlapping(small_postgresql, stepping_down(), stepping_down()).result()


@pytest.mark.parametrize(("role", "unit"), [("chair", "1280"), ("welcome_officer", "SE")])
def test_several_members_hold_a_role_once_each(do: Changes, role: str, unit: str) -> None:
    first, second = (officer(do.database, do.vault, role, unit) for _ in range(2))

    with pytest.raises(Conflict, match="already holds"):
        create_role(do.database, role_request(first, role=role, unit=unit))
    with pytest.raises(Conflict, match="same role"):
        do.merge(first, second)
    end_role_of(do.database, first)
    create_role(do.database, role_request(first, role=role, unit=unit, started_on=LEFT))


def test_merge_publishes_the_new_holder_with_a_revision(do: Changes) -> None:
    duplicate = officer(do.database, do.vault, "chair", "skane")
    other = do.join()

    do.merge(duplicate, other)
    do.void_merge(duplicate)

    events = published_events(do.database)
    started = [data for name, data in events if name == "role_started"]
    holders = {data.get("revision"): data["member_id"] for data in started}
    assert holders[1] == str(other)
    assert holders[2] == str(duplicate)
