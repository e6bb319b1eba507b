"""Finds units that need support due to vacancies, inactivity or falling membership."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Any

from sqlalchemy import CompoundSelect, Date, Select, cast, func, literal, null, select, union_all
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.organisation.tree import Node, Tree
from infra.organisation.units import Unit
from services.membership.assignments.models import Assignment
from services.membership.assignments.vacancies import vacancies_of_units
from services.membership.commitments.models import Commitment
from services.membership.facts.fact_counts import SIGNS_OF_LIFE, last_day
from services.membership.follow_ups.models import FollowUp
from services.membership.follow_ups.schemas import NeedResponse
from services.membership.members.models import Member, PastMembership, Transfer

FOLLOWED_UP_KINDS = ("district", "branch", "association")
YEAR = timedelta(days=365)
INACTIVE_AFTER = timedelta(days=90)
"""A unit counts as inactive after this long without any activity.

The period is long because a small branch often has months without a new member.
"""

NO_DAY = cast(null(), Date)


@dataclass
class UnitActivity:
    """The activity of a unit and its descendants in the past year.

    `active_on` is the last day with any activity, such as a new member or a conversation.
    """

    members: int = 0
    change: int = 0
    active_on: date | None = None
    vacancies: list[str] = field(default_factory=list)
    follow_up_days: list[date] = field(default_factory=list)

    def add_active_day(self, day: date | None) -> None:
        if day is not None and (self.active_on is None or day > self.active_on):
            self.active_on = day


def list_support_needs(session: Session, tree: Tree, unit: str, today: date) -> list[NeedResponse]:
    """Return the child units of `unit`, greatest need for support first.

    The need is a score for vacancies, inactivity and falling membership. In a tie, the unit that
    lost the largest share of its members comes first. Units without members come last.
    """
    tree.check_known(unit)
    children = [node for code in tree.children(unit) if (node := tree.get(code)) and node.open]
    followed_up = [node for node in children if node.kind in FOLLOWED_UP_KINDS]
    activities = _activities(session, tree, [node.code for node in followed_up], today - YEAR)
    needs = [_need(node, activities[node.code], today) for node in followed_up]
    return sorted(needs, key=_neediest_first)


def get_support_need(session: Session, tree: Tree, unit: str, today: date) -> NeedResponse:
    node = tree.check_known(unit)
    return _need(node, _activities(session, tree, [unit], today - YEAR)[unit], today)


def _need(node: Node, activity: UnitActivity, today: date) -> NeedResponse:
    inactive = activity.active_on is None or activity.active_on < today - INACTIVE_AFTER
    need = len(activity.vacancies) + inactive + (activity.change < 0)
    return NeedResponse(
        unit=node.code,
        name=node.name,
        need=need if activity.members else 0,
        vacancies=activity.vacancies,
        silent=inactive,
        heard_on=activity.active_on,
        members=activity.members,
        members_a_year_ago=activity.members - activity.change,
        open_follow_ups=len(activity.follow_up_days),
        follow_up_on=min(activity.follow_up_days, default=None),
    )


def _neediest_first(need: NeedResponse) -> tuple[bool, int, float, str]:
    share = need.members / need.members_a_year_ago if need.members_a_year_ago else 1.0
    return not need.members, -need.need, share, need.unit


def _activities(
    session: Session, tree: Tree, children: list[str], since: date
) -> dict[str, UnitActivity]:
    activities = {child: UnitActivity() for child in children}
    by_unit = {code: activities[child] for child in children for code in tree.subtree(child)}
    for unit, members, change, joined_on in session.execute(_member_counts(by_unit, since)):
        by_unit[unit].members += members
        by_unit[unit].change += change
        by_unit[unit].add_active_day(joined_on)
    for unit, *days in _last_signs_of_life(session, by_unit, since):
        for day in days:
            by_unit[unit].add_active_day(day)
    for child, roles in vacancies_of_units(session, children).items():
        activities[child].vacancies = roles
    is_open = FollowUp.ended_on.is_(None) & ~FollowUp.voided
    agreements = select(FollowUp.unit, FollowUp.until).where(FollowUp.unit.in_(by_unit), is_open)
    for unit, until in session.execute(agreements):
        by_unit[unit].follow_up_days.append(until)
    return activities


def _last_signs_of_life(session: Session, units: Collection[str], since: date) -> Iterable[Any]:
    """Return one row per unit: the unit code, then the last date of each kind of activity.

    Dates before `since` are ignored. New memberships do not count as activity here.
    """
    fulfilled = select(func.max(Commitment.fulfilled_on)).where(
        Commitment.unit == Unit.code, Commitment.fulfilled_on > since
    )
    # An assignment can start in the future.
    appointed = select(func.max(Assignment.started_on)).where(
        Assignment.unit == Unit.code,
        ~Assignment.voided,
        Assignment.started_on.between(since, since + YEAR),
    )
    days = [fulfilled.scalar_subquery(), appointed.scalar_subquery()]
    days += (last_day(fact, since) for fact in SIGNS_OF_LIFE)
    return session.execute(select(Unit.code, *days).where(Unit.code.in_(units)))


def _member_counts(units: Collection[str], since: date) -> CompoundSelect[Any]:
    """Select the member count, net growth and latest join date of each unit.

    `since` is the date from which growth is measured. Past counts are not stored, so growth is
    computed from the members who joined, left or moved.
    """

    def changes(
        sign: int, unit: InstrumentedAttribute[str], day: InstrumentedAttribute[Any]
    ) -> Select[Any]:
        last_join = func.max(day) if day.key == "joined_on" else NO_DAY
        query = select(unit, literal(0), sign * func.count(), last_join)
        if unit.class_ is not Member:
            query = query.join_from(unit.class_, Member, Member.id == unit.class_.member_id)
        # Skip merged members, because they are duplicates and would be counted twice.
        return query.where(unit.in_(units), day > since, Member.status != "merged").group_by(unit)

    now = select(Member.unit, func.count(), literal(0), NO_DAY)
    return union_all(
        now.where(Member.unit.in_(units), Member.status == "member").group_by(Member.unit),
        changes(1, Member.joined_unit, Member.joined_on),
        changes(-1, Member.unit, Member.left_on).where(Member.status.in_(("left", "erased"))),
        changes(1, PastMembership.unit, PastMembership.joined_on),
        changes(-1, PastMembership.left_unit, PastMembership.left_on),
        changes(1, Transfer.to_unit, Transfer.on),
        changes(-1, Transfer.from_unit, Transfer.on),
    )
