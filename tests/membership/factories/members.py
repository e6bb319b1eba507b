"""Factories for members and units, and helpers to inspect events."""

import json
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session
from stdnum import luhn

from infra.database import Created, Database, Updated
from infra.database.idempotent_create import CreateResult
from infra.database.queries import get_row
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.localisation.country.phones import normalise_phone
from infra.programme.current import PROGRAMME
from infra.programme.model import Unit as ListedUnit
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.programme_changes import apply_programme
from services.membership.organisation.units import UnitRequest, lock_tree
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.moves import Moved, TransferRequest, transfer_member
from services.membership.register.new_memberships import join, join_all
from tests.membership.concurrency import locked
from tests.support import people
from tests.support.changed_records import OTHER_EVENTS

Row = dict[str, Any]

JOINED = date(2024, 5, 6)


def published_events(database: Database) -> list[tuple[str, Row]]:
    """Return the events that use cases have published, as (name, data) pairs, in order."""
    with database.read_only() as session:
        rows = session.scalars(OTHER_EVENTS).all()
        return [(row.name, json.loads(row.body)["data"]) for row in rows]


def clear_published(session: Session) -> None:
    """Empty the outbox, so that the test sees only later events."""
    session.execute(delete(OutboxRow))


def clear_outbox(database: Database) -> None:
    """Empty the outbox in a separate transaction."""
    with database.transaction() as session:
        clear_published(session)


def join_request(**changes: Any) -> MemberRequest:
    """Build a member registration request for a different person on each call."""
    person = people.fake_person()
    request = {
        "id": uuid4(),
        "unit": "1280",
        "joined_on": JOINED,
        "source": "digital",
        "prospect_id": None,
        "recruited_by": None,
        "name": person["name"],
        "email": person["email"],
        "phone": normalise_phone(person["phone"]),
        "personal_number": None,
        "birth_date": date(1980, 1, 2),
        "union": None,
        "interests": [],
        "competences": [],
        "affiliations": [],
        "paid_until": None,
        "member_number": None,
        "left_on": None,
        "reason": None,
    }
    return MemberRequest(**{**request, **changes})


def register_member(database: Database, vault: Vault, request: MemberRequest) -> Created[Member]:
    """Register a member in a transaction of its own."""
    with database.transaction() as session:
        return join(session, lock_tree(session), request, vault)


def register_members(
    database: Database, vault: Vault, requests: Sequence[MemberRequest]
) -> list[CreateResult[Member]]:
    with database.transaction() as session:
        return join_all(session, lock_tree(session), requests, vault)


def create_member(database: Database, vault: Vault, **changes: Any) -> Member:
    return register_member(database, vault, join_request(**changes)).value


def create_members(database: Database, vault: Vault, *requests: MemberRequest) -> list[UUID]:
    """Register the members, assert that all are new, and return their ids."""
    outcomes = register_members(database, vault, requests)
    assert all(outcome.created for outcome in outcomes)
    return [outcome.id for outcome in outcomes]


def seed_member(database: Database, vault: Vault, **changes: Any) -> UUID:
    """Create a member, clear the outbox and return the member's id."""
    member_id = create_member(database, vault, **changes).id
    clear_outbox(database)
    return member_id


def leave(
    database: Database, member_id: UUID, left_on: date, reason: str = "own_request"
) -> Updated[Member]:
    with database.transaction() as session:
        return end_membership(
            session,
            locked(session, Member, member_id),
            DepartureRequest(left_on=left_on, reason=reason),
        )


def transfer(database: Database, member_id: UUID, unit: str, on: date) -> Moved:
    request = TransferRequest(unit=unit, on=on)
    with database.transaction() as session:
        return transfer_member(
            session, lock_tree(session), locked(session, Member, member_id), request
        )


def stored_member(database: Database, member_id: UUID) -> Member:
    with database.read_only() as session:
        return get_row(session, Member, member_id)


def count_members(database: Database) -> int:
    with database.read_only() as session:
        return session.scalar(select(func.count()).select_from(Member)) or 0


def personal_number_of(day: str) -> str:
    """Return a valid Swedish personal identity number for a birth date (YYYYMMDD)."""
    digits = f"{day}123"
    return digits + luhn.calc_check_digit(digits[2:])


def edition_unit(code: str, kind: str, parent: str | None, name: str = "") -> ListedUnit:
    """Build a row of `units.csv`."""
    return ListedUnit(
        code=code, name=name or code.title(), kind=kind, parent=parent, population=None
    )


def apply_units(session: Session, units: Sequence[ListedUnit] = PROGRAMME.units) -> None:
    """Apply the default programme with these units."""
    apply_programme(session, replace(PROGRAMME, units=units))


def unit_request(code: str, kind: str, parent: str, on: date | None = None) -> UnitRequest:
    """Build a request to register a unit."""
    return UnitRequest(code=code, name=code, kind=kind, parent=parent, population=None, on=on)


def small_edition() -> list[ListedUnit]:
    """Return a small unit tree for tests.

    It has the party, two districts, three branches, an association and a side organisation.
    """
    return [
        edition_unit("SE", "party", None),
        edition_unit("norr", "district", "SE"),
        edition_unit("syd", "district", "SE"),
        edition_unit("0001", "branch", "norr"),
        edition_unit("0002", "branch", "norr"),
        edition_unit("0003", "branch", "syd"),
        edition_unit("0001-by", "association", "0001"),
        edition_unit("ssu", "side_organisation", "SE"),
    ]


def paid_request(days: int | None, **changes: Any) -> MemberRequest:
    """Build a registration request for a member whose fee expires in this many days."""
    until = None if days is None else clock.today() + timedelta(days=days)
    return join_request(paid_until=until, **changes)
