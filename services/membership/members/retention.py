"""Measures how many new members stay for at least a year."""

from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, case, extract, func, select, union_all
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.members.models import Member, PastMembership
from services.membership.members.schemas import CohortResponse, QuarterResponse, YearResponse

JoinsAndLeaves = dict[tuple[int, int], tuple[int, int]]
"""Maps the (year, month) of joining to a pair of counts.

The first is the number of members who joined. The second is how many of them left within a year.
"""

YEAR_IN_DIGITS = 10_000
"""Adding this number to a date in the integer form YYYYMMDD adds one year."""


def retention_by_year(session: Session, tree: Tree, unit: str) -> list[YearResponse]:
    """Return member retention by year and quarter of joining, latest year first.

    The result covers memberships that began in the unit or its descendants. Rejoining counts as a
    new membership.

    In each period, the `left` field counts the memberships that ended within twelve months. The
    `share` field is that count as a fraction of all who joined, or None if nobody joined. The
    `complete` flag is set twelve months after the period ends.
    """
    counts = _counts(session, tree, unit)
    today = clock.today()
    first_year = min((year for year, _ in counts), default=today.year + 1)
    years = []
    for year in range(today.year, first_year - 1, -1):
        quarters = []
        for quarter in range(1, 5):
            months = range(3 * quarter - 2, 3 * quarter + 1)
            if date(year, months[0], 1) <= today:
                cohort = _cohort(counts, year, months, today)
                quarters.append(from_attributes(QuarterResponse, cohort, quarter=quarter))
        cohort = _cohort(counts, year, range(1, 13), today)
        years.append(from_attributes(YearResponse, cohort, quarters=quarters))
    return years


def _cohort(counts: JoinsAndLeaves, year: int, months: range, today: date) -> CohortResponse:
    by_month = [counts.get((year, month), (0, 0)) for month in months]
    joined = sum(month[0] for month in by_month)
    left = sum(month[1] for month in by_month)
    complete_on = clock.add_months(date(year, months[-1], 1), 13)
    return CohortResponse(
        year=year,
        joined=joined,
        left=left,
        share=left / joined if joined else None,
        complete=today >= complete_on,
    )


def _counts(session: Session, tree: Tree, unit: str) -> JoinsAndLeaves:
    # Merged members are duplicates, so their memberships do not count.
    latest = select(Member.joined_on, Member.left_on).where(
        Member.status != "merged", is_within(Member.joined_unit, tree, unit)
    )
    past = (
        select(PastMembership.joined_on, PastMembership.left_on)
        .join(Member, Member.id == PastMembership.member_id)
        .where(Member.status != "merged", is_within(PastMembership.unit, tree, unit))
    )
    memberships = union_all(latest, past).subquery()
    joined_on, left_on = memberships.c.joined_on, memberships.c.left_on
    left_within_year = _digits(left_on) < _digits(joined_on) + YEAR_IN_DIGITS
    left = func.sum(case((left_within_year, 1), else_=0))
    month = (extract("year", joined_on), extract("month", joined_on))
    rows = session.execute(select(*month, func.count(), left).group_by(*month))
    return {(int(year), int(month)): (joined, int(left)) for year, month, joined, left in rows}


def _digits(day: Any) -> ColumnElement[int]:
    return extract("year", day) * YEAR_IN_DIGITS + extract("month", day) * 100 + extract("day", day)
