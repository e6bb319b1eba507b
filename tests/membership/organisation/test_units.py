"""Tests changing the unit tree, one unit at a time."""

from datetime import date, timedelta
from typing import Any

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Created, Database, Updated
from infra.database.queries import get_row
from infra.domain.organisation.units import TreeVersion, Unit, VersionCache, load_tree
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from services.membership.member_details.member import SIDE_ORGANISATIONS, Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import (
    UnitPatch,
    UnitRequest,
    change_unit,
    get_unit,
    lock_tree,
    register_unit,
)
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.roles.models import HeldRole
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import (
    apply_units,
    clear_outbox,
    clear_published,
    create_member,
    edition_unit,
    published_events,
    seed_member,
    unit_request,
)

DAY = date(2025, 3, 1)


def create_unit(database: Database, **request: Any) -> Created[Unit]:
    full = UnitRequest(**{"population": None, "on": None, **request})
    with database.transaction() as session:
        return register_unit(session, lock_tree(session), full)


def change(database: Database, code: str, on: date = DAY, **request: Any) -> Updated[Unit]:
    full = UnitPatch(**{"on": on, "name": None, "parent": None, "open": None, **request})
    with database.transaction() as session:
        return change_unit(session, lock_tree(session), code, full)


def stored_unit(database: Database, code: str) -> Unit:
    """Read the unit from the database."""
    with database.read_only() as session:
        return get_unit(session, code)


def tree_version(database: Database) -> int:
    """Return the tree's version, which increases with every change."""
    with database.read_only() as session:
        return session.scalars(select(TreeVersion.version)).one()


def test_registering_unit_is_idempotent(small_database: Database) -> None:
    request = {"code": "0002-by", "name": "Byn", "kind": "association", "parent": "0002"}

    first = create_unit(small_database, **request)
    again = create_unit(small_database, **request)

    assert first.is_new is True
    assert again.is_new is False
    assert published_events(small_database) == [
        (
            "unit_registered",
            {
                **request,
                "open": True,
                "version": 1,
                "valid_from": clock.today().isoformat(),
            },
        )
    ]


def test_level_that_programme_lacks_is_refused(
    small_database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delitem(PROGRAMME.levels, "club")
    with pytest.raises(Invalid, match="no such level"):
        create_unit(small_database, code="0002-by", name="Byn", kind="club", parent="0002")


def test_unit_registration_can_be_backdated(small_database: Database) -> None:
    request = {"code": "0002-by", "name": "Byn", "kind": "association", "parent": "0002"}

    created = create_unit(small_database, **request, on=DAY).value

    assert created.valid_from == DAY
    assert create_unit(small_database, **request, on=DAY).is_new is False
    with pytest.raises(Conflict):
        create_unit(small_database, **request, on=DAY + timedelta(days=1))


def test_existing_unit_code_cannot_be_registered_again(small_database: Database) -> None:
    with pytest.raises(Conflict):
        create_unit(small_database, code="0002", name="Other", kind="branch", parent="norr")


@pytest.mark.parametrize(
    ("kind", "parent", "field"),
    [
        ("association", "nowhere", "parent"),
        ("association", "norr", "parent"),
        ("branch", "SE", "parent"),
        ("district", "SE", None),
        ("party", "SE", "kind"),
        ("association", "0003", "parent"),
    ],
)
def test_new_unit_needs_open_parent_of_right_kind(
    small_database: Database, kind: str, parent: str, field: str | None
) -> None:
    change(small_database, "0003", open=False)
    if field is None:
        assert create_unit(small_database, code="new", name="New", kind=kind, parent=parent).is_new
        return

    with pytest.raises(Invalid) as refused:
        create_unit(small_database, code="new", name="New", kind=kind, parent=parent)

    assert set(refused.value.errors) == {field}


def test_future_dated_registration_or_change_is_rejected(small_database: Database) -> None:
    tomorrow = clock.today() + timedelta(days=1)

    with pytest.raises(Invalid) as registering:
        create_unit(small_database, code="n", name="N", kind="district", parent="SE", on=tomorrow)
    with pytest.raises(Invalid) as changing:
        change(small_database, "0001", on=tomorrow, name="N")

    assert set(registering.value.errors) == set(changing.value.errors) == {"on"}


def test_renaming_and_moving_unit_together_publishes_one_event(small_database: Database) -> None:
    updated = change(small_database, "0003", name="Sydby", parent="norr")
    changed = updated.value

    assert updated.has_changed
    assert changed.version == 2
    assert changed.valid_from == DAY
    assert published_events(small_database) == [
        (
            "unit_changed",
            {
                "code": "0003",
                "name": "Sydby",
                "kind": "branch",
                "parent": "norr",
                "open": True,
                "version": 2,
                "valid_from": DAY.isoformat(),
            },
        )
    ]


def test_unit_can_be_moved_with_date_before_members_joined(
    small_database: Database, vault: Vault
) -> None:
    create_member(small_database, vault, unit="0003")
    with small_database.transaction() as session:
        clear_published(session)

    changed = change(small_database, "0003", on=date(2020, 2, 29), parent="norr").value

    assert changed.parent == "norr"
    assert changed.valid_from == date(2020, 2, 29)
    assert [data["valid_from"] for _, data in published_events(small_database)] == ["2020-02-29"]


def test_members_can_join_club_but_not_side_organisation(
    small_database: Database, vault: Vault
) -> None:
    for code in set(SIDE_ORGANISATIONS) - {"ssu"}:
        create_unit(
            small_database, code=code, name=code, kind="side_organisation", parent="SE", on=DAY
        )
        create_unit(
            small_database, code=f"0003-{code}", name=code, kind="club", parent="0003", on=DAY
        )

    for code in SIDE_ORGANISATIONS:
        with pytest.raises(Invalid):
            create_member(small_database, vault, unit=code)
    assert create_member(small_database, vault, unit="0003-s-kvinnor").unit == "0003-s-kvinnor"
    with pytest.raises(Conflict, match="1 members, 0 open units"):
        change(small_database, "0003-s-kvinnor", open=False)


def test_repeating_unit_change_is_idempotent(small_database: Database) -> None:
    change(small_database, "0003", open=False)
    version = tree_version(small_database)

    again = change(small_database, "0003", open=False)

    assert not again.has_changed
    assert again.value.version == 2
    assert len(published_events(small_database)) == 1
    assert tree_version(small_database) == version


@pytest.mark.parametrize(
    ("code", "parent"),
    [
        ("0001", "0001"),
        ("norr", "0001"),
        ("0001", "SE"),
        ("0001", "nowhere"),
        ("0001-by", "0003"),
        ("SE", "norr"),
    ],
)
def test_move_to_invalid_parent_is_rejected(
    small_database: Database, code: str, parent: str
) -> None:
    change(small_database, "0003", open=False)

    with pytest.raises(Invalid) as refused:
        change(small_database, code, parent=parent)

    assert set(refused.value.errors) == {"parent"}
    assert stored_unit(small_database, code).version == 1


def test_backdated_move_does_not_undo_later_rename(
    small_database: Database,
) -> None:
    change(small_database, "0003", name="Sydby")

    moved = change(small_database, "0003", on=DAY - timedelta(days=1), parent="norr").value

    assert moved.name == "Sydby"
    assert moved.parent == "norr"
    assert moved.version == 3
    assert moved.valid_from == DAY - timedelta(days=1)
    assert len(published_events(small_database)) == 2


def test_backdated_move_does_not_override_later_move(small_database: Database) -> None:
    create_unit(small_database, code="mitt", name="Mitt", kind="district", parent="SE", on=DAY)
    change(small_database, "0003", parent="norr")
    with small_database.transaction() as session:
        clear_published(session)
    earlier = DAY - timedelta(days=30)

    moved = change(small_database, "0003", on=earlier, parent="mitt").value
    again = change(small_database, "0003", on=earlier, parent="mitt")

    assert moved.parent == "norr"
    assert moved.version == 4
    assert again.has_changed is False
    versions = [
        (data["parent"], data["valid_from"]) for _, data in published_events(small_database)
    ]
    assert versions == [("mitt", earlier.isoformat()), ("norr", DAY.isoformat())]


def test_existing_move_can_be_backdated(small_database: Database) -> None:
    change(small_database, "0003", parent="norr")

    updated = change(small_database, "0003", on=DAY - timedelta(days=30), parent="norr")
    moved = updated.value

    assert updated.has_changed is True
    assert moved.parent == "norr"
    assert moved.valid_from == DAY - timedelta(days=30)


def test_rename_date_is_clamped_to_date_of_latest_change(small_database: Database) -> None:
    change(small_database, "0003", parent="norr")

    renamed = change(small_database, "0003", on=DAY - timedelta(days=30), name="Sydby").value

    assert renamed.name == "Sydby"
    assert renamed.parent == "norr"
    assert renamed.valid_from == DAY


def test_change_dated_before_unit_existed_is_rejected(small_database: Database) -> None:
    create_unit(small_database, code="0004", name="Ny", kind="branch", parent="syd", on=DAY)

    with pytest.raises(Invalid) as refused:
        change(small_database, "0004", on=DAY - timedelta(days=1), parent="norr")

    assert set(refused.value.errors) == {"on"}


def test_unit_with_members_or_open_children_cannot_be_closed(
    small_database: Database, vault: Vault
) -> None:
    for _ in range(3):
        create_member(small_database, vault, unit="0003")

    with pytest.raises(Conflict, match="3 members, 0 open units"):
        change(small_database, "0003", open=False)
    with pytest.raises(Conflict, match="0 members, 1 open units"):
        change(small_database, "0001", open=False)


def test_empty_unit_can_be_closed(small_database: Database, vault: Vault) -> None:
    member = create_member(small_database, vault, unit="0003")
    with small_database.transaction() as session:
        end_membership(
            session,
            locked(session, Member, member.id),
            DepartureRequest(left_on=DAY, reason="unpaid"),
        )
    change(small_database, "0001-by", open=False)

    assert change(small_database, "0003", open=False).has_changed
    assert change(small_database, "0001", open=False).has_changed


def test_party_cannot_be_closed(empty: Database) -> None:
    with empty.transaction() as session:
        apply_units(session, [edition_unit("SE", "party", None)])

    with pytest.raises(Conflict):
        change(empty, "SE", open=False)


def test_closed_unit_cannot_be_changed(small_database: Database) -> None:
    change(small_database, "0003", open=False)

    with pytest.raises(Conflict):
        change(small_database, "0003", name="Sydby")


@pytest.mark.parametrize("code", ["nowhere", "", "\x00", "\ud800", "a b", "x" * 1000])
def test_changing_unknown_unit_raises_not_found(small_database: Database, code: str) -> None:
    with pytest.raises(NotFound):
        change(small_database, code, name="N")


def test_tree_cache_discards_changes_after_rollback(small_database: Database) -> None:
    exact = VersionCache(load_tree)
    with small_database.read_only() as session:
        assert exact.get(session).get("0001-x") is None

    create_unit(small_database, code="0001-x", name="X", kind="club", parent="0001")
    with small_database.transaction() as session:
        assert exact.get(session, lock=True).within("0001-x", "norr")
        request = UnitPatch(on=DAY, name=None, parent="syd", open=None)
        change_unit(session, lock_tree(session), "0001", request)
        assert exact.get(session, lock=True).within("0001-x", "syd")
        session.rollback()
    with small_database.read_only() as session:
        assert exact.get(session).within("0001-x", "norr")


def test_closing_unit_ends_its_roles(database: Database, vault: Vault) -> None:
    with database.transaction() as session:
        request = unit_request("nytt", "district", "SE", on=date(2020, 1, 1))
        register_unit(session, lock_tree(session), request)
    change(database, "1280", parent="nytt")
    holder = seed_member(database, vault, unit="1280")
    kept = create_role(database, role_request(holder, unit="1280")).value
    ended = create_role(database, role_request(holder, unit="nytt")).value
    change(database, "1280", on=clock.today(), parent="skane")
    clear_outbox(database)

    change(database, "nytt", on=clock.today(), open=False)

    names = [name for name, _ in published_events(database)]
    assert names == ["unit_changed", "role_ended"]
    assert published_events(database)[1][1]["ended_on"] == clock.today().isoformat()
    with database.read_only() as session:
        assert get_row(session, HeldRole, ended.id).ended_on == clock.today()
        assert get_row(session, HeldRole, kept.id).ended_on is None
