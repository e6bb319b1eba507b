"""Counts the people who wait for an officer, for a unit's weekly to-do list (see `weeks.py`).

People are counted by the *kind* of to-do that they wait for, such as `call_newcomers`. Each kind
has one `Group` for each unit: how many people wait, and since when the first has waited.

A request with `children` is for an overview of overdue work, so it omits the kinds that have no
due date. One with `skip_branch_work` omits the work that an officer further down can do.
"""

from collections.abc import Collection, Iterable, Mapping
from datetime import date, datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, case, func, or_, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import (
    SCOPES_OF_ACTIONS,
    Group,
    WeekRequest,
)
from infra.database.queries import subtree_condition
from infra.domain.organisation.role_scopes import SCOPES_OF_ROLES
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.joining.applications.models import Application
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.fee_status import (
    lapsed_condition,
    overdue_condition,
)
from services.membership.member_details.member import Member
from services.membership.register.fees.fee_lists import select_to_reinstate
from services.membership.roles.holders import HELD_CONDITION
from services.membership.roles.models import HeldRole
from services.membership.welcome.call_lists import ListName, list_statement
from services.membership.welcome.onboarding import OwedTraining

GroupQuery = Select[str, int, Any]
"""A query with one row for each unit: its code, a number of people, and their earliest date."""

GroupsByUnit = dict[str, Group]


def count_waiting_people(
    session: Session, tree: Tree, request: WeekRequest
) -> dict[str, GroupsByUnit]:
    """Count the people who wait, by kind of to-do and by the people's own unit."""
    queries = _queries_with_due_dates(tree, request.unit)
    if not request.children:
        queries |= _queries_without_due_dates(tree, request.unit)
    if request.skip_branch_work:
        queries = _without_staffed_units(session, tree, request.unit, queries)
    return {kind: read_groups(session, query) for kind, query in queries.items()}


def _without_staffed_units(
    session: Session, tree: Tree, top_unit: str, queries: Mapping[str, GroupQuery]
) -> dict[str, GroupQuery]:
    """Limit each kind to the units in which no officer below `top_unit` is allowed to do it.

    For example, a district is told to call Malmö's newcomers only if none of Malmö's officers may.
    """
    roles = select(HeldRole.unit, HeldRole.role).where(HELD_CONDITION).distinct()
    held_roles = session.execute(roles).all()
    limited = {}
    for kind, query in queries.items():
        scope = SCOPES_OF_ACTIONS[kind]
        staffed = {unit for unit, role in held_roles if scope in SCOPES_OF_ROLES[role]}
        unstaffed = tree.subtree(top_unit, without=staffed)
        unit_column = query.selected_columns[0]
        limited[kind] = query.where(unit_column.in_(unstaffed))
    return limited


def _queries_with_due_dates(tree: Tree, unit: str) -> dict[str, GroupQuery]:
    """Return the queries for the kinds that can be overdue, each with the date that decides it."""
    newcomers = count_members(tree, unit, Member.joined_on).where(
        _on_call_list_condition(tree, unit, "newcomers")
    )
    return {
        "call_newcomers": newcomers,
        "call_prospects": _prospects_to_call(tree, unit),
        "offer_course": _members_owed_education(tree, unit),
    }


def _prospects_to_call(tree: Tree, unit: str) -> GroupQuery:
    # `heard_on` is the day on which the prospect last showed interest. One who has been contacted
    # since then is only due for a repeat call, and counts as waiting from today.
    unanswered_condition = or_(
        Prospect.last_asked_on.is_(None), Prospect.last_asked_on < Prospect.heard_on
    )
    waiting_since = case((unanswered_condition, Prospect.heard_on), else_=clock.today())
    return _count_by_unit(list_statement(tree, unit, "prospects"), Prospect.unit, waiting_since)


def _members_owed_education(tree: Tree, unit: str) -> GroupQuery:
    owed_condition = OwedTraining.offered_on.is_(None) & OwedTraining.due_on.is_not(None)
    return (
        count_members(tree, unit, OwedTraining.due_on)
        .join(OwedTraining, OwedTraining.member_id == Member.id)
        .where(OwedTraining.kind == "member_education", owed_condition)
        .where(OwedTraining.kind.in_(PROGRAMME.obligations))
        # This redundant filter lets SQLite start with the few members who are owed training.
        .where(Member.id.in_(select(OwedTraining.member_id).where(owed_condition).correlate(None)))
    )


def _queries_without_due_dates(tree: Tree, unit: str) -> dict[str, GroupQuery]:
    """Return the queries for the kinds that are never overdue, and so are all dated today."""
    today = clock.today()
    applications = select(Application).where(subtree_condition(Application.unit, tree, unit))
    applications = applications.where(Application.status == "waiting")
    members = count_members(tree, unit, today)
    # These two call lists have the members to call about a course, and about an unpaid fee.
    course_call_condition = _on_call_list_condition(tree, unit, "offers")
    fee_call_condition = _on_call_list_condition(tree, unit, "fees")
    return {
        "decide_applications": _count_by_unit(applications, Application.unit, today),
        "reinstate_members": _count_by_unit(select_to_reinstate(tree, unit), Member.unit, today),
        "call_members": members.where(course_call_condition | fee_call_condition),
        "remind_of_fee": members.where(overdue_condition()),
        "end_lapses": members.where(lapsed_condition()),
    }


def _on_call_list_condition(tree: Tree, unit: str, name: ListName) -> ColumnElement[bool]:
    return Member.id.in_(select(list_statement(tree, unit, name).subquery().c.id))


def count_members(tree: Tree, unit: str, waiting_since: Any) -> GroupQuery:
    members = select().select_from(Member).where(subtree_condition(Member.unit, tree, unit))
    return _count_by_unit(members.where(Member.current_condition()), Member.unit, waiting_since)


def _count_by_unit(
    query: Select[*tuple[Any, ...]], unit_column: Any, waiting_since: Any
) -> GroupQuery:
    """Count a query's rows for each unit. `waiting_since` is a date column, or one date for all."""
    columns = (unit_column, func.count(), func.min(waiting_since))
    return query.with_only_columns(*columns).group_by(unit_column)


def read_groups(session: Session, query: GroupQuery) -> GroupsByUnit:
    rows = session.execute(query)
    return {unit: Group(count=count, first_on=_day(first)) for unit, count, first in rows}


def _day(when: date) -> date:
    return clock.day_of(when) if isinstance(when, datetime) else when


def sum_waiting_people(
    by_kind: Mapping[str, GroupsByUnit], units: Collection[str]
) -> dict[str, Group]:
    """Add up each kind over the units, and leave out the kinds for which nobody waits."""
    sums = {kind: sum_over(by_unit, units) for kind, by_unit in by_kind.items()}
    return {kind: group for kind, group in sums.items() if group}


def sum_over(by_unit: GroupsByUnit, units: Iterable[str]) -> Group | None:
    groups = [by_unit[unit] for unit in units if unit in by_unit]
    if not groups:
        return None
    count = sum(group.count for group in groups)
    return Group(count=count, first_on=min(group.first_on for group in groups))
