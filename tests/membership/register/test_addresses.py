"""Tests that every change of address is stored, reported, and later forgotten."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update

from infra.core.errors import NotFound
from infra.database import Database
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.access_log import Access
from services.membership.member_details.bounces import BouncedAddress
from services.membership.member_details.vault import Vault
from services.membership.privacy.export import export_member
from services.membership.register.address_check import WARNING_PERIOD
from services.membership.register.address_models import SignInChange
from services.membership.register.address_retention import delete_old_addresses
from tests.membership.factories.addresses import address, former_address, published_address_changes
from tests.membership.factories.changes import Changes
from tests.membership.factories.officers import acting_as, as_system

pytestmark = pytest.mark.slow

OLD = "gammal@example.se"
NEW = "ny@example.se"


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def exported(do: Changes, member_id: UUID) -> Any:
    with do.database.read_only() as session:
        return export_member(session, do.vault, member_id)["sign_in_changes"]


CAUSES: dict[str, Callable[[Changes, UUID], object]] = {
    "edit": lambda do, member_id: do.edit(member_id, email=NEW),
    "import": lambda do, member_id: do.apply_row(member_id, email=NEW),
    "merge": lambda do, member_id: do.merge(member_id, do.join(email=NEW)),
}


@pytest.mark.parametrize("cause", ["edit", "import"])
def test_only_a_members_own_edit_is_not_imposed(do: Changes, cause: str) -> None:
    member_id = do.join()
    registrar = do.join(name="Rut Register")
    with acting_as(registrar, "1280", "registrar"):
        CAUSES[cause](do, member_id)
        do.edit(registrar, email=OLD)
    assert [change["is_imposed"] for change in published_address_changes(do)] == [True, False]


@pytest.mark.parametrize(("own", "is_imposed"), [(None, True), (OLD, False)])
def test_merge_and_undo_impose_on_a_target_only_if_its_address_changes(
    do: Changes, own: str | None, is_imposed: bool
) -> None:
    duplicate_id = do.join(email=NEW)
    target_id = do.join(email=own)
    do.merge(duplicate_id, target_id)
    do.void_merge(duplicate_id)
    changes = [
        (UUID(change["member_id"]), change["is_imposed"])
        for change in published_address_changes(do)
    ]
    assert changes == [(duplicate_id, False), (target_id, is_imposed)] * 2


@pytest.mark.parametrize("cause", CAUSES)
def test_change_names_its_author_and_reaches_the_old_address(do: Changes, cause: str) -> None:
    member_id = do.join(email=OLD)
    registrar = do.join(name="Rut Register")

    with acting_as(registrar, "1280", "registrar"):
        CAUSES[cause](do, member_id)

    event = published_address_changes(do)[0]
    remaining = UUID(published_address_changes(do)[-1]["member_id"])
    now = address(do, remaining)
    assert now.email == NEW
    assert now.set_in == cause
    assert now.set_by == "person"
    assert now.set_by_name == "Rut Register"
    do.leave(remaining)
    do.erase(remaining)
    assert event["had_address"] is True
    assert former_address(do, event) == OLD


def test_same_address_is_no_change(do: Changes) -> None:
    member_id = do.join(email=OLD)

    do.edit(member_id, email=OLD.upper(), name="Nytt Namn")

    assert published_address_changes(do) == []


@pytest.mark.parametrize("email", [None, OLD])
def test_voided_merge_keeps_notices_with_their_own_record(do: Changes, email: str | None) -> None:
    duplicate = do.join(email=OLD)
    target = do.join(email=email)

    do.merge(duplicate, target)
    do.void_merge(duplicate)

    assert [
        former_address(do, change)
        for change in published_address_changes(do)
        if change["had_address"]
    ] == [OLD, OLD]
    assert [change["former"] for change in exported(do, target)] == [None, None]


def test_old_address_is_exported_until_it_is_forgotten(do: Changes) -> None:
    old, recent = (do.join(name=name, email=OLD) for name in ("Bo Ek", "Li Al"))
    for member_id in (old, recent):
        do.edit(member_id, email=None)

    with do.database.transaction() as session:
        of_old = update(SignInChange).where(SignInChange.member_id == old)
        session.execute(
            of_old.values(at=clock.now() - RETENTION.former_addresses - timedelta(minutes=1))
        )
        delete_old_addresses(session)

    assert [change["former"] for change in exported(do, old)] == [None]
    assert [change["former"] for change in exported(do, recent)] == [OLD]
    with pytest.raises(NotFound):
        former_address(do, published_address_changes(do)[0])


def test_erasure_removes_the_changes_of_merged_records_too(do: Changes) -> None:
    duplicate = do.join(email=OLD)
    member_id = do.join()
    do.edit(duplicate, email=NEW)
    do.merge(duplicate, member_id)
    assert len(exported(do, member_id)) == 3

    do.leave(member_id)
    do.erase(member_id)

    assert exported(do, member_id) == []


def test_notice_that_outlived_an_erasure_is_deleted_later(do: Changes) -> None:
    member_id = do.join(email=OLD)
    with acting_as(uuid4(), "1280", "registrar"):
        do.edit(member_id, email=NEW)
    do.leave(member_id)
    do.erase(member_id)

    with do.database.transaction() as session:
        session.scalars(select(SignInChange)).one().at -= RETENTION.former_addresses + timedelta(
            minutes=1
        )
        session.flush()
        delete_old_addresses(session)
        assert session.scalar(select(SignInChange.id)) is None


@pytest.mark.parametrize(
    ("unit", "role", "is_lower"),
    [("1280", "chair", True), ("SE", "registrar", True), ("skane", "chair", False)],
)
def test_lower_officers_changes_warn_for_90_days(
    do: Changes, unit: str, role: str, is_lower: bool
) -> None:
    with acting_as(uuid4(), unit, role):
        duplicate = do.join()
        do.edit(duplicate, name="Nora Nominerad")
    do.merge(duplicate, member_id := do.join())

    with acting_as(uuid4(), "skane", "chair"):
        causes = [warning.cause for warning in address(do, member_id).warnings]
        assert causes == (["registration", "details"] if is_lower else [])
        with do.database.transaction() as session:
            session.execute(update(SignInChange).values(at=clock.now() - WARNING_PERIOD))
        assert address(do, member_id).warnings == []


def test_unchanged_address_names_who_registered_it(do: Changes) -> None:
    officer = do.join(name="Vera Välkommen")
    with acting_as(officer, "1280", "welcome_officer"):
        member_id = do.join(email=OLD)
    with as_system("membership:register"):
        spouse = do.join(email=OLD)
    with do.database.transaction() as session:
        session.add(BouncedAddress(person_id=spouse, email_index=do.vault.index("email", OLD)))

    first = address(do, member_id)
    second = address(do, spouse)

    assert first.set_in == "registration"
    assert first.set_at is None
    assert first.set_by_name == "Vera Välkommen"
    assert second.set_by == "system"
    assert second.set_by_name is None
    assert [
        (member_address.is_shared, member_address.has_bounced) for member_address in (first, second)
    ] == [
        (True, False),
        (True, True),
    ]
    with do.database.read_only() as session:
        assert set(session.scalars(select(Access.member_id))) == {officer, member_id, spouse}


def test_members_own_edit_of_their_address_causes_no_warning(do: Changes) -> None:
    member_id = do.join(email=OLD)
    with acting_as(member_id, "1280", "registrar"):
        do.edit(member_id, email=NEW)

    with acting_as(uuid4(), "skane", "chair"):
        assert address(do, member_id).warnings == []
