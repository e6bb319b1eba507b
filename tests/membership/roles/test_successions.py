"""Tests that replacing a role's holder happens whole, once, or not at all."""

from dataclasses import replace
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from services.membership.roles.models import HeldRole
from services.membership.roles.successions import SuccessionRequest, replace_holder
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import clear_outbox, published_events, seed_member
from tests.membership.factories.officers import acting_as

SHARED_AND_SINGLE = pytest.mark.parametrize("role", ["chair", "welcome_officer"])


def succession(
    database: Database, vault: Vault, role: str, unit: str = "1280"
) -> SuccessionRequest:
    """Give the role a holder, and return a request to replace them."""
    held = create_role(database, role_request(seed_member(database, vault), role=role, unit=unit))
    successor = seed_member(database, vault)
    clear_outbox(database)
    return SuccessionRequest(
        member_id=successor, role=role, unit=unit, started_on=clock.today(), replaces=held.value.id
    )


def send(database: Database, request: SuccessionRequest) -> bool:
    with database.transaction() as session:
        return replace_holder(session, load_tree(session), request).is_new


def open_roles(database: Database) -> list[UUID]:
    with database.read_only() as session:
        return list(session.scalars(select(HeldRole.id).filter_by(ended_on=None)))


@SHARED_AND_SINGLE
def test_successor_replaces_the_holder_once(database: Database, vault: Vault, role: str) -> None:
    request = succession(database, vault, role)
    assert send(database, request)
    assert open_roles(database) == [request.id]

    clear_outbox(database)
    assert not send(database, request)
    assert not published_events(database)


@SHARED_AND_SINGLE
def test_refused_successor_leaves_the_holder(database: Database, vault: Vault, role: str) -> None:
    request = succession(database, vault, role)
    with pytest.raises(Invalid) as refusal:
        send(database, replace(request, member_id=uuid4()))
    assert list(refusal.value.errors) == ["member_id"]
    assert open_roles(database) == [request.replaces]
    assert not published_events(database)


def test_holder_who_is_already_replaced_is_refused(database: Database, vault: Vault) -> None:
    request = succession(database, vault, "chair")
    send(database, request)
    with pytest.raises(Conflict) as refusal:
        send(database, replace(request, id=uuid4(), member_id=seed_member(database, vault)))
    assert refusal.value.code == "stale_revision"
    assert open_roles(database) == [request.id]


@pytest.mark.parametrize("changes", [{"unit": "skane"}, {"role": "treasurer"}])
def test_only_the_same_role_in_the_same_unit_can_be_replaced(
    database: Database, vault: Vault, changes: dict[str, str]
) -> None:
    request = succession(database, vault, "chair")
    with pytest.raises(Invalid) as refusal:
        send(database, replace(request, **changes))
    assert list(refusal.value.errors) == ["replaces"]


def test_partys_only_chair_can_be_replaced(database: Database, vault: Vault) -> None:
    request = succession(database, vault, "chair", "SE")
    with acting_as(uuid4(), "SE", "chair"):
        send(database, request)
    assert open_roles(database) == [request.id]
