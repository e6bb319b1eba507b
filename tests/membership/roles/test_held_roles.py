"""Tests for starting, ending and listing members' roles."""

from contextlib import nullcontext
from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import func, select

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database, Updated
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree, register_unit
from services.membership.roles.endings import end_role
from services.membership.roles.held_roles import first_role_day, list_roles
from services.membership.roles.member_changes import erase_roles, export_roles, reassign_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RoleRequest, RolesQuery
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import (
    STARTED,
    create_role,
    elected_office_request,
    role_request,
)
from tests.membership.factories.members import (
    JOINED,
    clear_outbox,
    leave,
    published_events,
    seed_member,
    unit_request,
)

TODAY = clock.today()
TOMORROW = TODAY + timedelta(days=1)
LATER = date(2024, 9, 1)


def end(database: Database, held_role: HeldRole, on: date) -> Updated[HeldRole]:
    with database.transaction() as session:
        return end_role(session, locked(session, HeldRole, held_role.id), on)


def invalid_fields(database: Database, request: RoleRequest) -> set[str]:
    """Assert that the request is rejected, and return the names of the invalid fields."""
    with pytest.raises(Invalid) as refused:
        create_role(database, request)
    with database.read_only() as session:
        assert session.scalar(select(func.count()).select_from(HeldRole)) == 0
    assert published_events(database) == []
    return set(refused.value.errors)


def test_role_is_stored_and_published(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    request = elected_office_request(
        holder, mandate_until=TOMORROW, area="Rosengård", question="skola"
    )

    created = create_role(database, request)

    assert created.is_new
    assert from_attributes(RoleRequest, created.value) == request
    assert published_events(database) == [
        (
            "role_started",
            {
                "role_id": str(request.id),
                "member_id": str(holder),
                "unit": "1280",
                "role": "elected_office",
                "sphere": "party",
                "started_on": "2024-06-01",
                "first": True,
                "days_since_joined": 26,
            },
        )
    ]


def test_event_is_published_when_role_ends(database: Database, vault: Vault) -> None:
    held_role = create_role(
        database, role_request(seed_member(database, vault), role="mentor")
    ).value
    clear_outbox(database)

    updated = end(database, held_role, LATER)

    assert updated.value.ended_on == LATER
    assert updated.has_changed is True
    (name, data) = published_events(database)[0]
    assert name == "role_ended"
    assert data["ended_on"] == "2024-09-01"
    assert data["first"] is True
    assert data["days_since_joined"] == 26


def test_only_one_role_per_member_is_marked_as_first(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    other = seed_member(database, vault)
    create_role(database, role_request(holder))
    create_role(database, role_request(holder, role="mentor"))
    create_role(database, role_request(other))

    assert [data["first"] for _, data in published_events(database)] == [True, False, True]


def test_repeated_request_is_idempotent(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    request = elected_office_request(holder)
    create_role(database, request)
    leave(database, holder, LATER)
    before = len(published_events(database))

    again = create_role(database, request)

    assert again.value.ended_on == LATER
    assert again.is_new is False
    assert len(published_events(database)) == before


@pytest.mark.parametrize(
    "other",
    [{"unit": "skane"}, {"role": "mentor"}, {"area": "Norr"}, {"started_on": JOINED}],
)
def test_id_cannot_be_reused_with_different_fields(
    database: Database, vault: Vault, other: dict[str, Any]
) -> None:
    request = role_request(seed_member(database, vault))
    create_role(database, request)

    with pytest.raises(Conflict):
        create_role(database, replace(request, **other))

    assert len(published_events(database)) == 1


def test_role_cannot_be_ended_again_with_different_date(database: Database, vault: Vault) -> None:
    held_role = create_role(database, role_request(seed_member(database, vault))).value
    end(database, held_role, LATER)

    assert end(database, held_role, LATER).has_changed is False
    with pytest.raises(Conflict):
        end(database, held_role, LATER + timedelta(days=1))
    assert len(published_events(database)) == 2


@pytest.mark.parametrize("on", [STARTED - timedelta(days=1), TOMORROW])
def test_end_date_must_be_between_start_date_and_today(
    database: Database, vault: Vault, on: date
) -> None:
    held_role = create_role(database, role_request(seed_member(database, vault))).value

    with pytest.raises(Invalid) as refused:
        end(database, held_role, on)

    assert set(refused.value.errors) == {"ended_on"}
    assert len(published_events(database)) == 1


def test_unknown_role_cannot_be_ended(database: Database) -> None:
    with pytest.raises(NotFound), database.transaction() as session:
        end_role(session, locked(session, HeldRole, uuid4()), LATER)


@pytest.mark.parametrize("unit", ["1280", "skane", "SE"])
def test_member_can_be_assigned_in_own_or_ancestor_unit(
    database: Database, vault: Vault, unit: str
) -> None:
    assert create_role(database, role_request(seed_member(database, vault), unit=unit)).is_new


@pytest.mark.parametrize("unit", ["1281", "stockholms-lan"])
def test_member_of_another_unit_cannot_be_assigned(
    database: Database, vault: Vault, unit: str
) -> None:
    assert invalid_fields(database, role_request(seed_member(database, vault), unit=unit)) == {
        "member_id"
    }


def test_unknown_or_former_member_cannot_be_assigned(database: Database, vault: Vault) -> None:
    gone = seed_member(database, vault)
    leave(database, gone, LATER)
    clear_outbox(database)

    assert invalid_fields(database, role_request(uuid4())) == {"member_id"}
    assert invalid_fields(database, role_request(gone)) == {"member_id"}


def test_role_in_ineligible_unit_is_rejected(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    with database.transaction() as session:
        club = unit_request("1280-x", "club", "1280", on=JOINED)
        register_unit(session, lock_tree(session), club)
        closing = UnitPatch(on=JOINED, open=False, name=None, parent=None)
        change_unit(session, lock_tree(session), "1280-x", closing)
    clear_outbox(database)

    for code in ("nowhere", "1280-x", "ssu"):
        assert invalid_fields(database, role_request(holder, unit=code)) == {"unit"}


@pytest.mark.parametrize("day", [JOINED - timedelta(days=1), TOMORROW])
def test_start_date_must_be_between_join_date_and_today(
    database: Database, vault: Vault, day: date
) -> None:
    assert invalid_fields(database, role_request(seed_member(database, vault), started_on=day)) == {
        "started_on"
    }


@pytest.mark.parametrize(
    ("changes", "fields"),
    [
        ({"role": "elected_office"}, {"title", "sphere"}),
        ({"role": "elected_office", "title": "Ledamot"}, {"sphere"}),
        ({"role": "local"}, {"title"}),
        ({"role": "local", "title": "Kör", "sphere": "party"}, {"sphere"}),
        ({"role": "mentor", "title": "Mentor"}, {"title"}),
        ({"role": "mentor", "mandate_until": TOMORROW}, {"mandate_until"}),
        ({"role": "mentor", "task_id": uuid4()}, {"task_id"}),
        ({"role": "local", "title": "Kör", "task_id": uuid4()}, {"task_id"}),
    ],
)
def test_fields_are_validated_against_role(
    database: Database, vault: Vault, changes: dict[str, Any], fields: set[str]
) -> None:
    assert invalid_fields(database, role_request(seed_member(database, vault), **changes)) == fields


def test_mandate_cannot_end_before_it_starts(database: Database, vault: Vault) -> None:
    request = elected_office_request(
        seed_member(database, vault), mandate_until=STARTED - timedelta(days=1)
    )

    assert invalid_fields(database, request) == {"mandate_until"}


def welcome_officer_request(holder: UUID, **changes: Any) -> RoleRequest:
    """Build a role request for the welcome officer role."""
    return role_request(holder, role="welcome_officer", **changes)


def test_unit_has_one_welcome_officer_at_a_time(database: Database, vault: Vault) -> None:
    one = seed_member(database, vault)
    other = seed_member(database, vault)
    held_role = create_role(database, welcome_officer_request(one)).value

    with pytest.raises(Conflict):
        create_role(database, welcome_officer_request(other))
    assert create_role(database, welcome_officer_request(other, unit="skane")).is_new
    end(database, held_role, LATER)
    with pytest.raises(Conflict):
        create_role(database, welcome_officer_request(other, started_on=LATER - timedelta(days=1)))
    assert create_role(database, welcome_officer_request(other, started_on=LATER)).is_new


def test_elected_office_has_one_holder_at_a_time(database: Database, vault: Vault) -> None:
    one = seed_member(database, vault)
    other = seed_member(database, vault)
    create_role(database, elected_office_request(one))

    with pytest.raises(Conflict):
        create_role(database, elected_office_request(other, title=" ordförande"))
    for changes in ({"sphere": "public"}, {"title": "Vice ordförande"}, {"unit": "skane"}):
        assert create_role(database, elected_office_request(other, **changes)).is_new


def test_non_exclusive_roles_allow_several_holders(database: Database, vault: Vault) -> None:
    for role in ("mentor", "union_leader", "nominating_committee"):
        for _ in range(2):
            assert create_role(
                database, role_request(seed_member(database, vault), role=role)
            ).is_new


def listed_ids(database: Database, **query: Any) -> list[UUID]:
    """Return the ids of the rows that the list query returns."""
    defaults = {"unit": "SE", "role": None, "member_id": None, "open": None, "limit": 100}
    with database.read_only() as session:
        tree = load_tree(session)
        page = list_roles(session, tree, RolesQuery(**{**defaults, "cursor": None, **query}))
        return [held_role.id for held_role in page.items]


def test_roles_can_be_filtered_by_unit_role_member_and_state(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    first = create_role(database, role_request(holder)).value
    second = create_role(
        database, role_request(holder, role="mentor", started_on=LATER, unit="skane")
    ).value
    third = create_role(
        database,
        role_request(seed_member(database, vault), role="registrar", started_on=TODAY),
    ).value
    end(database, first, LATER)

    assert listed_ids(database) == [third.id, second.id, first.id]
    assert listed_ids(database, unit="1280") == [third.id, first.id]
    assert listed_ids(database, unit="1281") == []
    assert listed_ids(database, unit="skane", own=True) == [second.id]
    assert listed_ids(database, children=True) == [second.id]
    assert listed_ids(database, unit="skane", children=True) == [third.id, first.id]
    assert listed_ids(database, officers=True) == [third.id]
    assert listed_ids(database, role="mentor") == [second.id]
    assert listed_ids(database, member_id=holder) == [second.id, first.id]
    assert listed_ids(database, open=True) == [third.id, second.id]
    assert listed_ids(database, open=False) == [first.id]


def test_roles_are_exported_and_erased_per_member(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    other = seed_member(database, vault)
    create_role(database, elected_office_request(holder))
    create_role(database, role_request(other))

    with database.transaction() as session:
        (exported,) = export_roles(session, vault, holder)
        erase_roles(session, holder)
        erase_roles(session, holder)
        assert export_roles(session, vault, holder) == []
        assert len(export_roles(session, vault, other)) == 1
    assert exported["title"] == "Ordförande"
    assert exported["started_on"] == STARTED
    assert "member_id" not in exported


def test_merge_moves_roles_to_surviving_member(database: Database, vault: Vault) -> None:
    gone = seed_member(database, vault)
    target = seed_member(database, vault)
    create_role(database, role_request(gone))

    with database.transaction() as session:
        reassign_roles(session, gone, target)
        assert export_roles(session, vault, gone) == []
        assert len(export_roles(session, vault, target)) == 1
        assert first_role_day(session, target) == STARTED
        assert first_role_day(session, gone) is None


@pytest.mark.parametrize(("role_unit", "is_refused"), [("1280", True), ("skane", False)])
def test_merge_gives_nobody_a_role_outside_their_units(
    database: Database, vault: Vault, role_unit: str, is_refused: bool
) -> None:
    do = Changes(database, vault)
    duplicate, target = do.join(unit="1280"), do.join(unit="1281")
    role = role_request(duplicate, role="chair", unit=role_unit)
    create_role(database, role)

    with pytest.raises(Conflict, match="another unit") if is_refused else nullcontext():
        do.merge(duplicate, target)

    with database.read_only() as session:
        assert session.get_one(HeldRole, role.id).member_id == (duplicate if is_refused else target)


def test_merge_is_refused_if_one_has_a_role_and_the_other_its_title(
    database: Database, vault: Vault
) -> None:
    gone = seed_member(database, vault)
    target = seed_member(database, vault)
    create_role(database, role_request(gone, role="elected_office", sphere="party", title="Kassör"))
    create_role(database, role_request(target, role="treasurer"))

    with pytest.raises(Conflict, match="same role"), database.transaction() as session:
        reassign_roles(session, gone, target)
