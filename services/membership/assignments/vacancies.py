"""Finds required roles that are vacant."""

from collections.abc import Collection
from typing import Any

from sqlalchemy import ColumnElement, Row, Select, exists, literal, select, union_all
from sqlalchemy.orm import Session

from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.organisation.units import Unit
from services.membership.assignments.models import OFFICER_ROLES, UNIT_KINDS_OF_ROLE, Assignment
from services.membership.assignments.schemas import VacanciesQuery


def list_vacancies(session: Session, tree: Tree, query: VacanciesQuery) -> Page[Row[Any]]:
    """Return the vacancies of a unit and its descendants, ordered by unit code.

    Each row has `unit` and `role`.
    """
    units = is_within(Unit.code, tree, query.unit)
    roles = UNIT_KINDS_OF_ROLE if query.role is None else (query.role,)
    vacancies = union_all(*(_vacant(role, units) for role in roles)).subquery()
    return page_of_rows(session, select(vacancies), (vacancies.c.key,), query, ascending=True)


def vacancies_of_units(session: Session, units: Collection[str]) -> dict[str, list[str]]:
    """Return the vacant officer roles by unit, omitting units without vacancies."""
    selected = Unit.code.in_(units)
    vacancies = union_all(*(_vacant(role, selected) for role in OFFICER_ROLES)).subquery()
    query = select(vacancies.c.unit, vacancies.c.role).order_by(vacancies.c.key)
    roles: dict[str, list[str]] = {}
    for unit, role in session.execute(query):
        roles.setdefault(unit, []).append(role)
    return roles


def _vacant(role: str, units: ColumnElement[bool]) -> Select[str, str, str]:
    is_held = exists().where(
        Assignment.unit == Unit.code, Assignment.role == role, Assignment.ended_on.is_(None)
    )
    # The key combines unit and role in one string, so that cursors from other lists are rejected.
    key = (Unit.code + literal(f" {role}")).label("key")
    return select(Unit.code.label("unit"), literal(role).label("role"), key).where(
        units, Unit.kind.in_(UNIT_KINDS_OF_ROLE[role]), Unit.open, ~is_held
    )
