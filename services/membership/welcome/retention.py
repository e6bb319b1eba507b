"""Estimates member retention as Kaplan-Meier curves. `docs/goals.md` explains the rules."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Any, Literal

from sqlalchemy import CTE, ColumnElement, Integer, Select, String, case, func, select, union_all
from sqlalchemy.orm import Session

from infra import clock
from infra.domain.privacy.cell_suppression import MIN_PEOPLE, Numbers, parts_to_show, total
from infra.domain.tree import ROOT, Tree
from infra.errors import invalid
from infra.validation.query_strings import UnitQuery
from services.membership.member_details.fee_status import (
    fees_recorded_on,
    has_lapsed,
    has_not_paid_for,
    last_paid_day,
)
from services.membership.member_details.member import Member, PastMembership

MONTHS = (3, 6, 12, 18, 24, 36, 48, 60, 84, 120)
"""The lengths of membership, in months, at which a retention curve can have a point."""

MIN_FOLLOWED = 20
"""A point on a retention curve needs this many members followed since the previous point."""

MIN_AT_RISK = 10
"""A retention curve ends at the first month in which fewer members than this are followed."""

NEW_AT_IMPORT_MONTHS = 3
"""A member who was imported within this time of joining is followed from the joining day.

Otherwise a party that gets its new members from a monthly or quarterly file would have nobody in
the first month, and no curve could begin.
"""

Grouping = Literal["unit", "year", "source"]


@dataclass(frozen=True, kw_only=True)
class RetentionQuery(UnitQuery):
    by: Grouping = "unit"
    """One curve per child `unit`, or (party only) per joining `year` or recruitment `source`."""


@dataclass(frozen=True, kw_only=True)
class CurvePoint:
    """The estimated share of people who are still members `months` months after joining."""

    months: int
    percent: int


@dataclass(frozen=True, kw_only=True)
class Curve:
    """The share of a group's members who are still members at various times after joining.

    `name` is the group's unit, joining year or recruitment source. `members` is the group's size,
    rounded down to tens.
    """

    by: Literal["all", "unit", "year", "source"]
    name: str
    members: int
    points: list[CurvePoint]


@dataclass(frozen=True, kw_only=True)
class RetentionResponse:
    """The retention curve of the whole unit, followed by its groups' curves, largest first.

    Points and curves that rest on too few members, or could reveal one, are left out.

    `as_of` is the last day that counts. If `waits_for_fees` is true, later days wait until expired
    fees are paid or lapse. `imports_count_from` is set while the imported register has not been
    followed for a whole year, and is the earliest day on which it can count. `fees_recorded_on` is
    the day on which a payment was last recorded in the unit.
    """

    as_of: date
    waits_for_fees: bool
    imports_count_from: date | None
    fees_recorded_on: date | None
    curves: list[Curve]


@dataclass
class LifeTable:
    """Per month since joining, how many memberships enter and exit the data.

    `departures` are those of the `exits` in which the member left the party.
    """

    entries: Counter[int] = field(default_factory=Counter)
    exits: Counter[int] = field(default_factory=Counter)
    departures: Counter[int] = field(default_factory=Counter)

    def add(self, entry: int, end: int, *, has_left: bool, count: int = 1) -> None:
        """Add `count` memberships whose data covers months `entry + 1` to `end` after joining."""
        self.entries[entry] += count
        self.exits[end] += count
        self.departures[end] += count * has_left

    def step(self, after: int, until: int) -> Numbers:
        """Count the memberships with data in months `(after, until]`, and their departures."""
        entered = sum(count for month, count in self.entries.items() if month < until)
        gone = sum(count for month, count in self.exits.items() if month <= after)
        return entered - gone, sum(self.departures[month] for month in range(after + 1, until + 1))

    def estimate(self, min_at_risk: int = MIN_AT_RISK) -> dict[int, float]:
        """Return the share still members after each month, while `min_at_risk` members remain."""
        shares, share, at_risk = {}, 1.0, 0
        for month in range(1, MONTHS[-1] + 1):
            at_risk += self.entries[month - 1] - self.exits[month - 1]
            if at_risk < min_at_risk:
                break
            share *= 1 - self.departures[month] / at_risk
            shares[month] = share
        return shares


def describe_retention(session: Session, tree: Tree, unit: str, by: Grouping) -> RetentionResponse:
    if by != "unit" and unit != ROOT:
        # Subtracting a unit's group from the party's could leave a single member.
        raise invalid("by", "Only the party has curves by year and source. Use `unit`.")
    unsettled_on, imported_on = _first_unsettled_day(session), _day_of_largest_import(session)
    # Count only whole months, so that two requests cannot reveal somebody who left in between.
    as_of = (unsettled_on or clock.today()).replace(day=1) - timedelta(days=1)
    if imported_on:
        as_of = _cut_to_whole_years(imported_on, as_of)
    curves: list[Curve] = []
    months: Collection[int] = MONTHS
    path, rows = tree.path(unit)[::-1], _count(session, tree, unit, by, as_of)
    # Show only the points that the parent unit shows, so that comparing levels reveals nothing.
    for parent, child in zip(path, (*path[1:], None), strict=True):
        whole, groups = _tables(rows, tree, parent, by)
        own = _publish({parent: whole}, months)[parent]
        points = _publish(groups, own.keys())
        if child is not None:
            months = points.get(child, {}).keys()
            continue
        curves.append(_curve("all", tree.check_known(unit).name, whole, own))
        for key in sorted(groups.keys() - {unit}, key=lambda k: (-groups[k].entries.total(), k)):
            name = tree.check_known(key).name if by == "unit" else key
            curves.append(_curve(by, name, groups[key], points[key]))
    first_year_end = imported_on and _followed_for_years_on(imported_on, 1)
    return RetentionResponse(
        as_of=as_of,
        waits_for_fees=unsettled_on is not None and unsettled_on < clock.today().replace(day=1),
        imports_count_from=first_year_end if first_year_end and first_year_end > as_of else None,
        fees_recorded_on=fees_recorded_on(session, tree, unit),
        curves=[curve for curve in curves if curve.points],
    )


def _first_unsettled_day(session: Session) -> date | None:
    """Return the earliest last paid day of the members who have neither renewed nor lapsed yet."""
    is_unsettled = has_not_paid_for(clock.today()) & ~has_lapsed()
    return session.scalar(select(func.min(last_paid_day())).where(is_unsettled))


def _day_of_largest_import(session: Session) -> date | None:
    """Return the day on which most members were imported. Files of only new members are ignored."""
    query = (
        select(Member.imported_on, func.min(Member.joined_on))
        .where(Member.imported_on.is_not(None), Member.joined_precision == "day")
        .group_by(Member.imported_on)
        .order_by(func.count().desc(), Member.imported_on)
    )
    for day, joined_on in session.execute(query).all():
        if day and _position(day) - _position(joined_on) > NEW_AT_IMPORT_MONTHS * 31:
            return day
    return None


def _cut_to_whole_years(imported_on: date, day: date) -> date:
    """Move `day` back to the end of a whole year since the import, or to within the first year.

    If fees expire at New Year, most members leave on one day, so a part of a year would have too
    many departures or too few. Before the first year has ended, only new members count.
    """
    for years in range(day.year - imported_on.year, 0, -1):
        if (end := _followed_for_years_on(imported_on, years)) <= day:
            return end
    return min(day, clock.add_months(imported_on, 12) - timedelta(days=1))


def _followed_for_years_on(imported_on: date, years: int) -> date:
    """Return the day by which every imported member has been followed for this many years.

    It is a month after the anniversary, since only whole months of membership count.
    """
    return clock.add_months(imported_on, 12 * years + 1) - timedelta(days=1)


def _curve(
    by: Grouping | Literal["all"], name: str, table: LifeTable, shares: Mapping[int, float]
) -> Curve:
    points = [CurvePoint(months=n, percent=round(share * 100)) for n, share in shares.items()]
    return Curve(by=by, name=name, members=table.entries.total() // 10 * 10, points=points)


def _publish(groups: Mapping[str, LifeTable], months: Iterable[int]) -> dict[str, dict[int, float]]:
    """Return each group's retention at `months`, except where small counts reveal who left."""
    shares = {key: table.estimate() for key, table in groups.items()}
    published: dict[str, dict[int, float]] = {key: {} for key in groups}
    # Groups that are hidden so that a small group cannot be found by subtraction. They stay hidden
    # in later months.
    hidden_for_others: set[str] = set()
    for month in months:
        steps = {
            key: table.step(max(published[key], default=0), month) for key, table in groups.items()
        }
        large_enough = {key for key in groups.keys() - hidden_for_others if month in shares[key]}
        large_enough = {key for key in large_enough if _is_publishable(steps[key])}
        shown = set(large_enough)
        # Check from every earlier point, since its groups can be subtracted from the whole.
        for start in sorted({0}.union(*published.values())):
            shown_at_start = {key for key in groups if not start or start in published[key]}
            whole = total(
                steps[k] if k in shown_at_start else groups[k].step(start, month) for k in groups
            )
            if not (large_enough and _is_publishable(whole)):
                break
            parts = {key: steps[key] for key in shown & shown_at_start}
            shown -= parts.keys() - parts_to_show(whole, parts, _is_publishable)
        else:
            hidden_for_others |= large_enough - shown
            for key in shown:
                published[key][month] = shares[key][month]
    return published


def _is_publishable(step: Numbers) -> bool:
    followed, departures = step
    return followed >= MIN_FOLLOWED and not 0 < departures < MIN_PEOPLE


def _count(session: Session, tree: Tree, unit: str, by: Grouping, as_of: date) -> Sequence[Any]:
    """Count memberships by group, first and last month with data, and whether the member left."""
    spells = _spells(by).c
    part = _sql_part(spells.part, tree, ROOT, tree.path(unit)) if by == "unit" else spells.part
    age, wait = (_position(as_of) - spells.joined) // 31, spells.imported - spells.joined
    is_imported, entry = wait > NEW_AT_IMPORT_MONTHS * 31, (wait + 30) // 31
    # Imported members are followed for whole years only. `_cut_to_whole_years` says why.
    followed = case((is_imported, entry + (age - entry) // 12 * 12), else_=age)
    # The division truncates, so that leaving on the day of joining falls in the first month.
    ended = (spells.ended - spells.joined - 1) // 31 + 1
    months = select(
        part.label("part"),
        case((is_imported, entry), else_=0).label("entry"),
        case((ended <= followed, ended), else_=followed).label("end"),
        case(((ended <= followed) & (spells.reason != "death"), 1), else_=0).label("has_left"),
    ).subquery()
    query = select(months, func.count()).group_by(*months.c)
    query = query.where(months.c.entry < months.c.end, months.c.entry < MONTHS[-1])
    return session.execute(query).all()


def _tables(
    rows: Sequence[Any], tree: Tree, unit: str, by: Grouping
) -> tuple[LifeTable, dict[str, LifeTable]]:
    """Sum the rows from `_count` into a LifeTable for the whole unit, and one per curve."""
    keys = {code: child for child in tree.children(unit) for code in tree.subtree(child)}
    keys[unit] = unit
    whole, groups = LifeTable(), defaultdict[str, LifeTable](LifeTable)
    for part, entry, end, has_left, count in rows:
        if key := keys.get(part) if by == "unit" else part:
            groups[key].add(entry, end, has_left=bool(has_left), count=count)
    for table in groups.values():
        whole.entries.update(table.entries)
        whole.exits.update(table.exits)
        whole.departures.update(table.departures)
    return whole, groups


def _spells(by: Grouping) -> CTE:
    """Select one row per period of membership, so a member who rejoined has several rows."""

    def select_spells(
        spell: type[Member | PastMembership],
        began_in: Any,
        left_on: Any,
        reason: Any,
        is_rejoin: Any,
    ) -> Select[*tuple[Any, ...]]:
        is_imported = spell.joined_on <= Member.imported_on
        parts = {
            "unit": began_in,
            "year": func.substr(spell.joined_on.cast(String), 1, 4),
            "source": spell.source,
        }
        return select(
            parts[by].label("part"),
            _sql_position(spell.joined_on).label("joined"),
            case((is_imported, _sql_position(Member.imported_on))).label("imported"),
            _sql_position(left_on).label("ended"),
            reason.label("reason"),
        ).where(
            Member.status != "merged",
            spell.joined_precision == "day",
            # Without an import date, we do not know from when a departure would have been recorded.
            Member.imported_on.is_not(None) | (spell.source != "import") | is_rejoin,
        )

    # A pseudonymised member is erased without a departure, so their retention is unknown.
    is_followed = (Member.status != "erased") | Member.left_on.is_not(None)
    is_rejoin = Member.previous_left_on.is_not(None)
    left_on = case((has_lapsed(), last_paid_day()), else_=Member.left_on)
    reason = func.coalesce(Member.departure_reason, "unpaid")
    latest = select_spells(Member, Member.joined_unit, left_on, reason, is_rejoin)
    was_rejoin = PastMembership.number > 1
    past = select_spells(
        PastMembership,
        PastMembership.unit,
        PastMembership.left_on,
        PastMembership.reason,
        was_rejoin,
    )
    past = past.join_from(PastMembership, Member, Member.id == PastMembership.member_id)
    return union_all(latest.where(is_followed), past).cte().prefix_with("MATERIALIZED")


def _sql_part(began_in: Any, tree: Tree, unit: str, path: Collection[str]) -> Any:
    """Build SQL that maps the unit where a member joined to the child of `unit` containing it.

    A child that is in `path` is split into its own children in turn, so that one query counts the
    members at every level of `path`.
    """
    if unit not in path:
        return unit
    # CASE tries its branches in order, so the likeliest comes first.
    codes = sorted(tree.children(unit), key=lambda code: -(tree.population(code) or 0))
    parts = [(began_in.in_(tree.subtree(c)), _sql_part(began_in, tree, c, path)) for c in codes]
    return case(*parts, else_=unit) if parts else began_in


def _position(day: date) -> int:
    """Number the days as if each month had 31, so that a difference gives whole months."""
    return (day.year * 12 + day.month) * 31 + day.day


def _sql_position(day: Any) -> ColumnElement[int]:
    """SQL for `_position`, which numbers the days as if each month had 31. EXTRACT is slower."""
    year, month, number = (
        func.substr(day.cast(String), *place).cast(Integer) for place in ((1, 4), (6, 2), (9, 2))
    )
    return (year * 12 + month) * 31 + number
