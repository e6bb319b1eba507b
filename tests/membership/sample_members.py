"""Sample members and units for the membership tests, and helpers to inspect events."""

import json
from datetime import date
from typing import Any
from uuid import uuid4

from sqlalchemy import delete, select
from sqlalchemy.orm import Session
from stdnum import luhn

from infra.database import Database
from infra.events.outbox import OutboxRow
from services.membership.members.schemas import MemberRequest
from services.membership.personal_data.normalisation import normalise_phone
from services.membership.units.schemas import EditionUnit, UnitRequest
from tests import people

Row = dict[str, Any]


def published(database: Database) -> list[tuple[str, Row]]:
    """Return the events in the outbox as (name, data) pairs, in order."""
    with database.read_only() as session:
        rows = session.scalars(select(OutboxRow).order_by(OutboxRow.id)).all()
        return [(row.name, json.loads(row.body)["data"]) for row in rows]


def clear_published(session: Session) -> None:
    """Empty the outbox, so that the test sees only later events."""
    session.execute(delete(OutboxRow))


def joining(**changes: Any) -> MemberRequest:
    """Build a join request for a different person on each call."""
    person = people.somebody()
    request = {
        "id": uuid4(),
        "unit": "1280",
        "joined_on": date(2024, 5, 6),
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
        "protected": False,
    }
    return MemberRequest(**{**request, **changes})


def number_of(day: str) -> str:
    """Return a valid personal number for the birth date `day` (YYYYMMDD)."""
    digits = f"{day}123"
    return digits + luhn.calc_check_digit(digits[2:])


def unit(code: str, kind: str, parent: str | None, name: str = "") -> EditionUnit:
    """Build an EditionUnit."""
    return EditionUnit(
        code=code, name=name or code.title(), kind=kind, parent=parent, population=None
    )


def new_unit(code: str, kind: str, parent: str, on: date | None = None) -> UnitRequest:
    """Build a request to register a unit."""
    return UnitRequest(code=code, name=code, kind=kind, parent=parent, population=None, on=on)


def small_edition() -> list[EditionUnit]:
    """Return a small unit tree for tests.

    It has the party, two districts, three branches, an association and a side organisation.
    """
    return [
        unit("SE", "party", None),
        unit("norr", "district", "SE"),
        unit("syd", "district", "SE"),
        unit("0001", "branch", "norr"),
        unit("0002", "branch", "norr"),
        unit("0003", "branch", "syd"),
        unit("0001-by", "association", "0001"),
        unit("ssu", "side_organisation", "SE"),
    ]
