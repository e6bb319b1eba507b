"""Finds required roles that are vacant."""

from collections.abc import Collection

from sqlalchemy import ColumnElement, Select, exists, literal, select, union_all
from sqlalchemy.orm import Session

from infra.domain.organisation.units import Unit
from services.membership.roles.models import REQUIRED_ROLES, UNIT_KINDS_OF_ROLE, HeldRole


def vacancies_of_units(session: Session, units: Collection[str]) -> dict[str, list[str]]:
    """Return the vacant officer roles by unit, omitting units without vacancies."""
    if not REQUIRED_ROLES:
        return {}
    selected_condition = Unit.code.in_(units)
    vacancies = union_all(
        *(_vacant(role, selected_condition) for role in REQUIRED_ROLES)
    ).subquery()
    query = select(vacancies.c.unit, vacancies.c.role).order_by(*vacancies.c)
    roles: dict[str, list[str]] = {}
    for unit, role in session.execute(query):
        roles.setdefault(unit, []).append(role)
    return roles


def _vacant(role: str, unit_condition: ColumnElement[bool]) -> Select[str, str]:
    held_condition = exists().where(
        HeldRole.unit == Unit.code, HeldRole.role == role, HeldRole.ended_on.is_(None)
    )
    return select(Unit.code.label("unit"), literal(role).label("role")).where(
        unit_condition, Unit.kind.in_(UNIT_KINDS_OF_ROLE[role]), Unit.open, ~held_condition
    )
