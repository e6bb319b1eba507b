"""Roles that a unit should have and nobody holds."""

from collections.abc import Collection
from typing import Any

from sqlalchemy import ColumnElement, Row, Select, exists, literal, select, union_all
from sqlalchemy.orm import Session

from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.organisation.units import Unit
from services.membership.assignments.models import UNIT_KINDS_OF_ROLE, Assignment
from services.membership.assignments.schemas import VacanciesQuery


def list_vacancies(session: Session, tree: Tree, query: VacanciesQuery) -> Page[Row[Any]]:
    """`unit` and `role` of each vacancy of a unit and all below it, in order of the unit's code."""
    units = is_within(Unit.code, tree, query.unit)
    roles = UNIT_KINDS_OF_ROLE if query.role is None else (query.role,)
    vacancies = union_all(*(_vacant(role, units) for role in roles)).subquery()
    return page_of_rows(session, select(vacancies), (vacancies.c.key,), query, ascending=True)


def vacancies_of_units(session: Session, units: Collection[str]) -> dict[str, list[str]]:
    """The vacant roles of each of these units that has any."""
    selected = Unit.code.in_(units)
    vacancies = union_all(*(_vacant(role, selected) for role in UNIT_KINDS_OF_ROLE)).subquery()
    query = select(vacancies.c.unit, vacancies.c.role).order_by(vacancies.c.key)
    roles: dict[str, list[str]] = {}
    for unit, role in session.execute(query):
        roles.setdefault(unit, []).append(role)
    return roles


def _vacant(role: str, units: ColumnElement[bool]) -> Select[str, str, str]:
    is_held = exists().where(
        Assignment.unit == Unit.code, Assignment.role == role, Assignment.ended_on.is_(None)
    )
    # Unit and role in one text, so that a cursor of another list never fits.
    key = (Unit.code + literal(f" {role}")).label("key")
    return select(Unit.code.label("unit"), literal(role).label("role"), key).where(
        units, Unit.kind.in_(UNIT_KINDS_OF_ROLE[role]), Unit.open, ~is_held
    )
