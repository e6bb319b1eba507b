"""Tests for voiding a role that was recorded by mistake."""

from datetime import timedelta
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.vault import Vault
from services.membership.roles.corrections import void_role
from services.membership.roles.held_roles import first_role_day, list_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RolesQuery
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import (
    STARTED,
    create_role,
    elected_office_request,
    role_request,
)
from tests.membership.factories.members import clear_outbox, published_events, seed_member


def void(database: Database, role_id: UUID) -> bool:
    """Void a role. Returns False if it was already voided."""
    with database.transaction() as session:
        return void_role(session, locked(session, HeldRole, role_id)).has_changed


def test_elected_office_can_be_refilled_after_role_is_voided(
    database: Database, vault: Vault
) -> None:
    holder = seed_member(database, vault)
    successor = seed_member(database, vault)
    held_role = elected_office_request(holder)
    create_role(database, held_role)
    clear_outbox(database)

    assert void(database, held_role.id)
    assert not void(database, held_role.id)

    ((name, data),) = published_events(database)
    assert name == "role_voided"
    assert data["revision"] == 1
    assert data["started_on"] == str(STARTED)
    assert create_role(database, elected_office_request(successor)).is_new
    query = RolesQuery(unit="1280", role=None, member_id=holder, open=None, limit=9, cursor=None)
    with database.transaction() as session:
        assert list_roles(session, load_tree(session), query).items == []
        assert first_role_day(session, holder) is None


@pytest.mark.parametrize("order", [1, -1])
def test_first_role_is_the_earliest_in_whatever_order_they_are_entered(
    database: Database, vault: Vault, order: int
) -> None:
    holder = seed_member(database, vault)
    earlier = role_request(holder)
    later = role_request(holder, role="mentor", started_on=STARTED + timedelta(days=6))
    for request in [earlier, later][::order]:
        create_role(database, request)

    with database.read_only() as session:
        assert session.scalars(select(HeldRole.id).filter_by(first=True)).all() == [earlier.id]
    starts = [data for name, data in published_events(database) if name == "role_started"]
    latest = {data["role_id"]: data["first"] for data in starts}
    assert latest == {str(earlier.id): True, str(later.id): False}


def test_next_role_becomes_first_when_first_is_voided(database: Database, vault: Vault) -> None:
    holder = seed_member(database, vault)
    mistake = role_request(holder)
    real = role_request(holder)
    create_role(database, mistake)
    create_role(database, real)
    clear_outbox(database)

    void(database, mistake.id)

    events = [(name, data["role_id"], data["first"]) for name, data in published_events(database)]
    assert events == [
        ("role_voided", str(mistake.id), True),
        ("role_voided", str(real.id), False),
        ("role_started", str(real.id), True),
    ]
    still_held = [data.get("still_held") for _, data in published_events(database)]
    assert still_held == [None, True, None]
