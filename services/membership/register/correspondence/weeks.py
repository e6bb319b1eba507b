"""Gathers the register's part of a unit's weekly tasks, such as calls due and vacant roles."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from sqlalchemy import Select, case, func, or_, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import (
    Group,
    Officer,
    Officers,
    PeopleFacts,
    PeopleOfUnits,
    WeekRequest,
    year_turn_ends_on,
)
from infra.database.queries import is_within
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.joining.applications.models import Application
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.fee_status import (
    fees_recorded_on,
    has_lapsed,
    last_paid_day,
)
from services.membership.member_details.member import Member
from services.membership.member_details.started_units import has_members
from services.membership.register.duplicates import PairsQuery, count_duplicates
from services.membership.register.lists.fees import select_to_reinstate
from services.membership.roles.models import REQUIRED_ROLES, HeldRole
from services.membership.roles.nominees import Nomination, select_nominations
from services.membership.roles.vacancies import vacancies_of_units
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.call_lists import list_statement
from services.membership.welcome.onboarding import OwedTraining

IS_PARTY_ROLE = HeldRole.ended_on.is_(None) & HeldRole.sphere.is_distinct_from("public")
"""SQL condition: the role has not ended, and is no public office, whose term the voters decide."""


def count_people(session: Session, tree: Tree, request: WeekRequest) -> PeopleOfUnits:
    units = request.units(tree)
    vacancies = vacancies_of_units(session, units)
    statements = _statements(tree, request)
    if not vacancies:
        del statements["willing"]  # They are only suggested for a vacant role.
    if request.skip_branch_work:
        del statements["newcomers"], statements["prospects"], statements["owed"]
    groups = {name: _by_unit(session, each) for name, each in statements.items()}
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
        below, vacant = tree.subtree(unit), vacancies.get(unit, [])
        sums = {name: _sum(map(by_unit.get, below)) for name, by_unit in groups.items()}
        vacated_on = max(filter(None, (ended_on.get((unit, r)) for r in vacant)), default=None)
        items.append(
            PeopleFacts(
                unit=unit,
                like_expelled=like_expelled,
                vacancies=vacant,
                vacated_on=vacated_on,
                expired_terms=expired.get(unit),
                expired_boards=[code for code in tree.children(unit) if code in expired],
                without_members=[code for code in below if code not in started],
                just_started=[code for code in below if code in started and code not in not_new],
                **sums,
            )
        )
    waiting = {} if request.children else _count_waiting(session, tree, request)
    return replace(_with_year_turn(session, tree, items), waiting=waiting)


def _count_waiting(session: Session, tree: Tree, request: WeekRequest) -> dict[str, int]:
    def count(statement: Select[*tuple[Any, ...]]) -> int:
        return session.scalar(select(func.count()).select_from(statement.subquery())) or 0

    applications = select(Application.id).where(is_within(Application.unit, tree, request.unit))
    # Nominations are kept for a year and cannot be ticked off, so only a new one lists them.
    nominations = select_nominations(request.unit)
    has_new = count(nominations.where(Nomination.made_on > clock.today() - timedelta(days=30)))
    waiting = {
        "decide_applications": count(applications.where(Application.status == "waiting")),
        "read_nominations": count(nominations) if has_new else 0,
    }
    if not request.skip_branch_work:
        offers = count(list_statement(tree, request.unit, "offers"))
        waiting["call_members"] = offers + count(list_statement(tree, request.unit, "fees"))
        waiting["reinstate_members"] = count(select_to_reinstate(tree, request.unit))
    return waiting


def _with_year_turn(session: Session, tree: Tree, items: list[PeopleFacts]) -> PeopleOfUnits:
    """Add what the first unit's yearly steps depend on, if it is the turn of the year."""
    unit, today = items[0].unit, clock.today()
    if today > year_turn_ends_on(today):
        return PeopleOfUnits(items=items)
    first_end = select(func.min(HeldRole.mandate_until)).where(HeldRole.unit == unit, IS_PARTY_ROLE)
    return PeopleOfUnits(
        items=items,
        records_fees=fees_recorded_on(session, tree, unit) is not None,
        first_term_ends_on=session.scalar(first_end),
    )


def _expired_terms(tree: Tree, unit: str) -> Select[str, int, Any]:
    """Select (unit, count, earliest last day) for the expired terms, except in public offices."""
    return (
        select(HeldRole.unit, func.count(), func.min(HeldRole.mandate_until))
        .where(is_within(HeldRole.unit, tree, unit), IS_PARTY_ROLE)
        .where(HeldRole.mandate_until < clock.today())
        .group_by(HeldRole.unit)
    )


def _units_with_members(
    session: Session, tree: Tree, unit: str, before: date | None = None
) -> set[str]:
    query = select(Unit.code).where(is_within(Unit.code, tree, unit), has_members(before))
    return {above for code in session.scalars(query) for above in tree.path(code)}


def list_officers(session: Session, tree: Tree, unit: str) -> Officers:
    leads_branches = Unit.kind.in_(("party", "district")) & HeldRole.role.in_(LEADERS)
    query = (
        select(HeldRole.unit, HeldRole.member_id, HeldRole.role)
        .join(Unit, Unit.code == HeldRole.unit)
        .where(is_within(Unit.code, tree, unit), Unit.open)
        .where(or_(Unit.kind == "branch", leads_branches))
        .where(HeldRole.role.in_(OFFICER_ROLES), HeldRole.ended_on.is_(None), ~HeldRole.voided)
    )
    rows = session.execute(query)
    return Officers(
        items=[Officer(unit=code, member_id=holder, role=role) for code, holder, role in rows]
    )


def _statements(tree: Tree, request: WeekRequest) -> dict[str, Select[str, int, Any]]:
    """Return queries for the people who await a phone call, a course offer or a volunteer task.

    Each query selects (unit, count, earliest date).
    """

    def members(day: Any) -> Select[str, int, Any]:
        return (
            select(Member.unit, func.count(), func.min(day))
            .select_from(Member)
            .where(is_within(Member.unit, tree, request.unit))
            .where(Member.is_current())
            .group_by(Member.unit)
        )

    newcomers = select(list_statement(tree, request.unit, "newcomers").subquery().c.id)
    is_unanswered = or_(
        Prospect.last_asked_on.is_(None), Prospect.last_asked_on < Prospect.heard_on
    )
    # A prospect who is due for a repeat call is listed, but counts as waiting only from today.
    heard_on = case((is_unanswered, Prospect.heard_on), else_=clock.today())
    is_owed = OwedTraining.offered_on.is_(None) & OwedTraining.due_on.is_not(None)
    return {
        "newcomers": members(Member.joined_on).where(Member.id.in_(newcomers)),
        "prospects": list_statement(tree, request.unit, "prospects")
        .with_only_columns(Prospect.unit, func.count(), func.min(heard_on))
        .group_by(Prospect.unit),
        "owed": members(OwedTraining.due_on)
        .join(OwedTraining, OwedTraining.member_id == Member.id)
        .where(OwedTraining.kind == "member_education", is_owed)
        .where(OwedTraining.kind.in_(PROGRAMME.obligations))
        # This redundant filter lets SQLite start with the few members who are owed training.
        .where(Member.id.in_(select(OwedTraining.member_id).where(is_owed).correlate(None))),
        "lapsed": members(last_paid_day()).where(has_lapsed()),
        "willing": members(TaskConsent.consent_at)
        .join(TaskConsent, TaskConsent.member_id == Member.id)
        .where(Member.id.in_(select(TaskConsent.member_id).where(TaskConsent.tasks))),
    }


def _by_unit(session: Session, statement: Select[str, int, Any]) -> dict[str, Group]:
    rows = session.execute(statement)
    return {unit: Group(count=count, first_on=_day(first)) for unit, count, first in rows}


def _day(when: date) -> date:
    return clock.day_of(when) if isinstance(when, datetime) else when


def _sum(groups: Iterable[Group | None]) -> Group | None:
    parts = [each for each in groups if each]
    if not parts:
        return None
    return Group(count=sum(p.count for p in parts), first_on=min(p.first_on for p in parts))
