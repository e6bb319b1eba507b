"""Gathers the register's part of a unit's weekly to-do list, such as calls due and vacant roles.

A role is vacant if the unit must fill it and nobody holds it. A term is the time for which an
officer is elected, and a unit's board has expired once one of its terms has. A membership has
lapsed if its fee has been unpaid for too long, and an officer should then end it. The willing are
the members who have offered to take a task. Work is passed up if a branch has no officer for it, so
that it falls to a unit above.

The mail service builds the to-do list, and asks for the facts in one of three ways:

- For a branch's own list, the request has only the `unit`.
- For a district's or the party's own list, it has `skip_branch_work`. Work is then left out if an
  officer further down can do it.
- For an overview of what is overdue in each unit below, it has `children`. The response then
  describes each child unit too, but leaves out the work that has no due date.

*Waiting people* are those for whom an officer must do something, such as call them. They are
counted by the kind of to-do, as a `Group`: how many wait, and since when the first has waited.
"""

from collections.abc import Collection, Iterable, Mapping
from datetime import date, timedelta
from typing import Any

from sqlalchemy import func, or_, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import (
    Officer,
    Officers,
    PeopleFacts,
    PeopleOfUnits,
    WeekRequest,
    yearly_steps_end_on,
)
from infra.database.queries import subtree_condition
from infra.domain.organisation.roles import LEADERS, OFFICER_ROLES
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.tree import Tree
from services.membership.member_details.fee_status import (
    fees_recorded_on,
)
from services.membership.member_details.member import Member
from services.membership.member_details.started_units import with_members_condition
from services.membership.register.correspondence.waiting_people import (
    GroupQuery,
    GroupsByUnit,
    count_members,
    count_waiting_people,
    read_groups,
    sum_over,
    sum_waiting_people,
)
from services.membership.register.merging.duplicates import PairsQuery, count_duplicates
from services.membership.roles.models import REQUIRED_ROLES, HeldRole
from services.membership.roles.nominees import Nomination, select_nominations
from services.membership.roles.vacancies import vacancies_of_units
from services.membership.roles.willingness import TaskConsent

PARTY_ROLE_CONDITION = HeldRole.ended_on.is_(None) & HeldRole.sphere.is_distinct_from("public")
"""SQL condition: the role has not ended, and is no public office, whose term the voters decide."""

JUST_STARTED = timedelta(days=7)
"""A unit has just started if it got its first members this recently."""

NOMINATION_IS_NEW_FOR = timedelta(days=30)


def count_people(session: Session, tree: Tree, request: WeekRequest) -> PeopleOfUnits:
    """Return what needs an officer's attention in the request's unit, and perhaps its children."""
    waiting_people = count_waiting_people(session, tree, request)
    items = _describe_units(session, tree, request, waiting_people)

    # From January to April, the list also has yearly steps: ending lapsed memberships, and entering
    # the new board. These two facts show whether the steps apply.
    records_fees = False
    first_term_ends_on = None
    today = clock.today()
    if today <= yearly_steps_end_on(today):
        records_fees = fees_recorded_on(session, tree, request.unit) is not None
        first_term_ends_on = _first_term_end(session, request.unit)

    passed_up = {}
    if request.skip_branch_work:
        # No officer below can look after these people, so their branches pass the work up.
        passed_up = {kind: _branches_of(tree, by_unit) for kind, by_unit in waiting_people.items()}
        # The branches' lapses are left out of this list, so the step of ending lapses would look
        # done. We hide that step by saying that the unit records no fees.
        records_fees = False

    return PeopleOfUnits(
        items=items,
        waiting=_count_waiting_records(session, tree, request),
        passed_up=passed_up,
        records_fees=records_fees,
        first_term_ends_on=first_term_ends_on,
    )


def _describe_units(
    session: Session, tree: Tree, request: WeekRequest, waiting_people: Mapping[str, GroupsByUnit]
) -> list[PeopleFacts]:
    """Describe the requested units. Each fact is read once for all of them, and then shared out."""
    units = request.units(tree)
    vacancies = vacancies_of_units(session, units)
    volunteers = read_groups(session, _volunteers(tree, request.unit)) if vacancies else {}
    role_ends = _latest_role_ends(session, vacancies)

    with_members = _units_with_members(session, tree, request.unit)
    week_ago = clock.today() - JUST_STARTED
    established = _units_with_members(session, tree, request.unit, before=week_ago)
    just_started = with_members - established

    matches_with_expelled = _count_matches_with_expelled(session, tree, request)
    expired_terms = read_groups(session, _expired_terms(tree, request.unit))

    items = []
    for unit in units:
        subtree = tree.subtree(unit)
        vacant_roles = vacancies.get(unit, [])
        facts = PeopleFacts(
            unit=unit,
            waiting_people=sum_waiting_people(waiting_people, subtree),
            willing=sum_over(volunteers, subtree),
            like_expelled=matches_with_expelled,
            vacancies=vacant_roles,
            vacated_on=_vacated_on(role_ends, unit, vacant_roles),
            expired_terms=expired_terms.get(unit),
            expired_boards=[code for code in tree.children(unit) if code in expired_terms],
            without_members=[code for code in subtree if code not in with_members],
            just_started=[code for code in subtree if code in just_started],
        )
        items.append(facts)
    return items


def _latest_role_ends(session: Session, units: Collection[str]) -> dict[tuple[str, str], Any]:
    """Map (unit, role) to the day on which a holder last left that required role, or to None."""
    query = select(HeldRole.unit, HeldRole.role, func.max(HeldRole.ended_on)).where(
        HeldRole.unit.in_(units), HeldRole.role.in_(REQUIRED_ROLES), ~HeldRole.voided
    )
    rows = session.execute(query.group_by(HeldRole.unit, HeldRole.role))
    return {(unit, role): day for unit, role, day in rows}


def _vacated_on(
    role_ends: Mapping[tuple[str, str], date | None], unit: str, vacant_roles: Iterable[str]
) -> date | None:
    """Return the latest day on which one of the roles became vacant, or None if none was held."""
    days = [role_ends.get((unit, role)) for role in vacant_roles]
    return max((day for day in days if day), default=None)


def _count_matches_with_expelled(session: Session, tree: Tree, request: WeekRequest) -> int:
    """Count the pairs of a current and an expelled member who may be the same person."""
    if request.children:  # The overview of overdue work leaves these out, as they have no due date.
        return 0
    return count_duplicates(session, tree, PairsQuery(unit=request.unit, expelled=True))


def _count_waiting_records(session: Session, tree: Tree, request: WeekRequest) -> dict[str, int]:
    waiting = {"read_nominations": _count_nominations(session, request.unit)}
    if not request.children:
        waiting["merge_duplicates"] = count_duplicates(session, tree, PairsQuery(unit=request.unit))
    return waiting


def _branches_of(tree: Tree, units: Iterable[str]) -> list[str]:
    above = {code for unit in units for code in tree.path(unit)}
    return sorted(code for code in above if tree.check_known(code).kind == "branch")


def _count_nominations(session: Session, unit: str) -> int:
    """Count all the unit's nominations if one of them is new, and otherwise return 0.

    Nominations cannot be marked as read, so they would otherwise stay on the list for a year.
    """
    days = session.scalars(select_nominations(unit).with_only_columns(Nomination.made_on)).all()
    has_new = any(day > clock.today() - NOMINATION_IS_NEW_FOR for day in days)
    return len(days) if has_new else 0


def _first_term_end(session: Session, unit: str) -> date | None:
    """Return the day on which the first of the unit's terms of office expires."""
    query = select(func.min(HeldRole.mandate_until))
    return session.scalar(query.where(HeldRole.unit == unit, PARTY_ROLE_CONDITION))


def _expired_terms(tree: Tree, unit: str) -> GroupQuery:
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
    """Return the units with members in or below them, or that had members before a given day."""
    query = select(Unit.code).where(
        subtree_condition(Unit.code, tree, unit), with_members_condition(before)
    )
    return {above for code in session.scalars(query) for above in tree.path(code)}


def list_officers(session: Session, tree: Tree, unit: str) -> Officers:
    """List who may get the weekly mail: branches' officers, and the leaders above the branches."""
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


def _volunteers(tree: Tree, unit: str) -> GroupQuery:
    """Count the members who have agreed to be asked about tasks. They might fill a vacant role."""
    agreed = select(TaskConsent.member_id).where(TaskConsent.tasks)
    return (
        count_members(tree, unit, TaskConsent.consent_at)
        .join(TaskConsent, TaskConsent.member_id == Member.id)
        .where(Member.id.in_(agreed))
    )
