"""What the tests of membership begin with, and how they see what was published."""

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
    """The facts that wait for their position: names and data, in order."""
    with database.read_only() as session:
        rows = session.scalars(select(OutboxRow).order_by(OutboxRow.id)).all()
        return [(row.name, json.loads(row.body)["data"]) for row in rows]


def clear_published(session: Session) -> None:
    """What follows is seen alone."""
    session.execute(delete(OutboxRow))


def joining(**changes: Any) -> MemberRequest:
    """A request to join, of somebody else each time."""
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
    """A personal number of somebody born that day, YYYYMMDD, with its right check digit."""
    digits = f"{day}123"
    return digits + luhn.calc_check_digit(digits[2:])


def unit(code: str, kind: str, parent: str | None, name: str = "") -> EditionUnit:
    """A unit of an edition."""
    return EditionUnit(
        code=code, name=name or code.title(), kind=kind, parent=parent, population=None
    )


def new_unit(code: str, kind: str, parent: str, on: date | None = None) -> UnitRequest:
    """A request to register a unit."""
    return UnitRequest(code=code, name=code, kind=kind, parent=parent, population=None, on=on)


def small_edition() -> list[EditionUnit]:
    """An organisation of one party, two districts, three branches, an association, a side one."""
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
