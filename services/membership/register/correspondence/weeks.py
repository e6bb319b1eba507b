"""Gathers the register's part of a unit's weekly tasks, such as calls due and vacant roles."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from sqlalchemy import ColumnElement, Select, case, func, or_, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import (
    SCOPES_OF_ACTIONS,
    Group,
    Officer,
    Officers,
    PeopleFacts,
    PeopleOfUnits,
    WeekRequest,
    year_turn_ends_on,
)
from infra.database.queries import subtree_condition
from infra.domain.organisation.role_scopes import SCOPES_OF_ROLES
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.joining.applications.models import Application
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.fee_status import (
    fees_recorded_on,
    lapsed_condition,
    overdue_condition,
)
from services.membership.member_details.member import Member
from services.membership.member_details.started_units import with_members_condition
from services.membership.register.duplicates import PairsQuery, count_duplicates
from services.membership.register.lists.fees import select_to_reinstate
from services.membership.roles.holders import HELD_CONDITION
from services.membership.roles.models import REQUIRED_ROLES, HeldRole
from services.membership.roles.nominees import Nomination, select_nominations
from services.membership.roles.vacancies import vacancies_of_units
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.call_lists import ListName, list_statement
from services.membership.welcome.onboarding import OwedTraining

PARTY_ROLE_CONDITION = HeldRole.ended_on.is_(None) & HeldRole.sphere.is_distinct_from("public")
"""SQL condition: the role has not ended, and is no public office, whose term the voters decide."""


def count_people(session: Session, tree: Tree, request: WeekRequest) -> PeopleOfUnits:
    units = request.units(tree)
    vacancies = vacancies_of_units(session, units)
    chores = _chores(session, tree, request)
    willing = _by_unit(session, _willing(tree, request.unit)) if vacancies else {}
    ends = select(HeldRole.unit, HeldRole.role, func.max(HeldRole.ended_on)).where(
        HeldRole.unit.in_(vacancies), HeldRole.role.in_(REQUIRED_ROLES), ~HeldRole.voided
    )
    rows = session.execute(ends.group_by(HeldRole.unit, HeldRole.role))
    ended_on = {(unit, role): day for unit, role, day in rows}
    started = _units_with_members(session, tree, request.unit)
    not_new = _units_with_members(session, tree, request.unit, clock.today() - timedelta(days=7))
    expelled = PairsQuery(unit=request.unit, expelled=True)
    like_expelled = 0 if request.children else count_duplicates(session, tree, expelled)
    expired = _by_unit(session, _expired_terms(tree, request.unit))
    items = []
    for unit in units:
        below = tree.subtree(unit)
        vacant = vacancies.get(unit, [])
        sums = {kind: _sum(map(by_unit.get, below)) for kind, by_unit in chores.items()}
        vacated_on = max(filter(None, (ended_on.get((unit, r)) for r in vacant)), default=None)
        items.append(
            PeopleFacts(
                unit=unit,
                chores={kind: group for kind, group in sums.items() if group},
                willing=_sum(map(willing.get, below)),
                like_expelled=like_expelled,
                vacancies=vacant,
                vacated_on=vacated_on,
                expired_terms=expired.get(unit),
                expired_boards=[code for code in tree.children(unit) if code in expired],
                without_members=[code for code in below if code not in started],
                just_started=[code for code in below if code in started and code not in not_new],
            )
        )
    people = _with_year_turn(session, tree, items)
    if request.skip_branch_work:
        passed_up = {kind: _branches(tree, by_unit) for kind, by_unit in chores.items()}
        people = replace(people, passed_up=passed_up, records_fees=False)
    waiting = {"read_nominations": _count_nominations(session, request.unit)}
    if not request.children:
        waiting["merge_duplicates"] = count_duplicates(session, tree, PairsQuery(unit=request.unit))
    return replace(people, waiting=waiting)


def _chores(session: Session, tree: Tree, request: WeekRequest) -> dict[str, dict[str, Group]]:
    """Count the chores by kind and unit. Above the branches, count those nobody below can do."""
    statements = _statements(tree, request)
    if request.skip_branch_work:
        held = session.execute(
            select(HeldRole.unit, HeldRole.role).where(HELD_CONDITION).distinct()
        ).all()
        for kind, query in statements.items():
            scope = SCOPES_OF_ACTIONS[kind]
            staffed = {unit for unit, role in held if scope in SCOPES_OF_ROLES[role]}
            unstaffed = tree.subtree(request.unit, without=staffed)
            statements[kind] = query.where(query.selected_columns.unit.in_(unstaffed))
    return {kind: _by_unit(session, query) for kind, query in statements.items()}


def _branches(tree: Tree, units: Iterable[str]) -> list[str]:
    above = {code for unit in units for code in tree.path(unit)}
    return sorted(code for code in above if tree.check_known(code).kind == "branch")


def _count_nominations(session: Session, unit: str) -> int:
    """Nominations are kept for a year and cannot be ticked off, so only a new one lists them."""
    days = session.scalars(select_nominations(unit).with_only_columns(Nomination.made_on)).all()
    return len(days) if days and max(days) > clock.today() - timedelta(days=30) else 0


def _with_year_turn(session: Session, tree: Tree, items: list[PeopleFacts]) -> PeopleOfUnits:
    """Add what the first unit's yearly steps depend on, if it is the turn of the year."""
    unit = items[0].unit
    today = clock.today()
    if today > year_turn_ends_on(today):
        return PeopleOfUnits(items=items)
    first_end = select(func.min(HeldRole.mandate_until)).where(
        HeldRole.unit == unit, PARTY_ROLE_CONDITION
    )
    return PeopleOfUnits(
        items=items,
        records_fees=fees_recorded_on(session, tree, unit) is not None,
        first_term_ends_on=session.scalar(first_end),
    )


def _expired_terms(tree: Tree, unit: str) -> Select[str, int, Any]:
    """Select (unit, count, earliest last day) for the expired terms, except in public offices."""
    return (
        select(HeldRole.unit, func.count(), func.min(HeldRole.mandate_until))
        .where(subtree_condition(HeldRole.unit, tree, unit), PARTY_ROLE_CONDITION)
        .where(HeldRole.mandate_until < clock.today())
        .group_by(HeldRole.unit)
    )


def _units_with_members(
    session: Session, tree: Tree, unit: str, before: date | None = None
) -> set[str]:
    query = select(Unit.code).where(
        subtree_condition(Unit.code, tree, unit), with_members_condition(before)
    )
    return {above for code in session.scalars(query) for above in tree.path(code)}


def list_officers(session: Session, tree: Tree, unit: str) -> Officers:
    branch_overseer_condition = Unit.kind.in_(("party", "district")) & HeldRole.role.in_(LEADERS)
    query = (
        select(HeldRole.unit, HeldRole.member_id, HeldRole.role)
        .join(Unit, Unit.code == HeldRole.unit)
        .where(subtree_condition(Unit.code, tree, unit), Unit.open)
        .where(or_(Unit.kind == "branch", branch_overseer_condition))
        .where(HeldRole.role.in_(OFFICER_ROLES), HeldRole.ended_on.is_(None), ~HeldRole.voided)
    )
    rows = session.execute(query)
    return Officers(
        items=[Officer(unit=code, member_id=holder, role=role) for code, holder, role in rows]
    )


def _statements(tree: Tree, request: WeekRequest) -> dict[str, Select[str, int, Any]]:
    """Return a query for (unit, count, earliest date) for each kind of chore.

    A request for child units is about what is overdue, so it gets only the chores that can be.
    """
    unit = request.unit
    today = clock.today()

    def on_list_condition(name: ListName) -> ColumnElement[bool]:
        return Member.id.in_(select(list_statement(tree, unit, name).subquery().c.id))

    unanswered_condition = or_(
        Prospect.last_asked_on.is_(None), Prospect.last_asked_on < Prospect.heard_on
    )
    # A prospect who is due for a repeat call is listed, but counts as waiting only from today.
    heard_on = case((unanswered_condition, Prospect.heard_on), else_=today)
    owed_condition = OwedTraining.offered_on.is_(None) & OwedTraining.due_on.is_not(None)
    dated = {
        "call_newcomers": _members(tree, unit, Member.joined_on).where(
            on_list_condition("newcomers")
        ),
        "call_prospects": _group(list_statement(tree, unit, "prospects"), Prospect.unit, heard_on),
        "offer_course": _members(tree, unit, OwedTraining.due_on)
        .join(OwedTraining, OwedTraining.member_id == Member.id)
        .where(OwedTraining.kind == "member_education", owed_condition)
        .where(OwedTraining.kind.in_(PROGRAMME.obligations))
        # This redundant filter lets SQLite start with the few members who are owed training.
        .where(Member.id.in_(select(OwedTraining.member_id).where(owed_condition).correlate(None))),
    }
    if request.children:
        return dated
    applications = select(Application).where(subtree_condition(Application.unit, tree, unit))
    applications = applications.where(Application.status == "waiting")
    return dated | {
        "decide_applications": _group(applications, Application.unit, today),
        "reinstate_members": _group(select_to_reinstate(tree, unit), Member.unit, today),
        "call_members": _members(tree, unit, today).where(
            on_list_condition("offers") | on_list_condition("fees")
        ),
        "remind_of_fee": _members(tree, unit, today).where(overdue_condition()),
        "end_lapses": _members(tree, unit, today).where(lapsed_condition()),
    }


def _willing(tree: Tree, unit: str) -> Select[str, int, Any]:
    return (
        _members(tree, unit, TaskConsent.consent_at)
        .join(TaskConsent, TaskConsent.member_id == Member.id)
        .where(Member.id.in_(select(TaskConsent.member_id).where(TaskConsent.tasks)))
    )


def _members(tree: Tree, unit: str, day: Any) -> Select[str, int, Any]:
    members = select().select_from(Member).where(subtree_condition(Member.unit, tree, unit))
    return _group(members.where(Member.current_condition()), Member.unit, day)


def _group(query: Select[*tuple[Any, ...]], unit: Any, day: Any) -> Select[str, int, Any]:
    return query.with_only_columns(unit, func.count(), func.min(day)).group_by(unit)


def _by_unit(session: Session, statement: Select[str, int, Any]) -> dict[str, Group]:
    rows = session.execute(statement)
    return {unit: Group(count=count, first_on=_day(first)) for unit, count, first in rows}


def _day(when: date) -> date:
    return clock.day_of(when) if isinstance(when, datetime) else when


def _sum(groups: Iterable[Group | None]) -> Group | None:
    parts = [group for group in groups if group]
    if not parts:
        return None
    return Group(count=sum(p.count for p in parts), first_on=min(p.first_on for p in parts))
