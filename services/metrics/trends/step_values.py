"""Reads a goal's values for consecutive steps of time, such as the months of a year.

Counters are stored as changes per day, so `StepReader` first accumulates them. The sum of a step is
then the difference between two accumulated values. For example, with 120 conversations by 30 April
and 150 by 31 May, May has 30.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.programme.counters import Kind
from services.metrics.counting.counters import DayCounter, YearCounter
from services.metrics.counting.queries import matches, ratio
from services.metrics.goals.programme import Goal
from services.metrics.goals.waiting import last_settled_day

ONE_DAY = timedelta(days=1)


@dataclass(frozen=True)
class Step:
    label: str
    first: date
    last: date


class StepValues(NamedTuple):
    """A goal's values in one step. Which of them are set depends on the goal's kind.

    A flow has the step's sum as `value`, and the sum since 1 January as `total`. A stock has only
    `value`. A share has `value`, which is `met_count` divided by `due`.
    """

    value: float | None = None
    total: int | None = None
    due: int | None = None
    met_count: int | None = None


@dataclass(frozen=True)
class StepReader:
    session: Session
    unit: str
    steps: Sequence[Step]
    today: date

    def values(self, goal: Goal) -> list[StepValues]:
        """Return the goal's values, one for each step."""
        if goal.kind is Kind.STOCK:
            return [StepValues(value) for value in self._stock(*goal.measures)]
        if goal.kind is Kind.SHARE:
            return self._share_values(goal)
        return self._flow_values(goal)

    def _flow_values(self, goal: Goal) -> list[StepValues]:
        accumulated = self._accumulate(*goal.measures)
        values = []
        for step in self.steps:
            if step.first > self.today:
                values.append(StepValues())
                continue
            last_new_years_eve = date(step.last.year - 1, 12, 31)
            in_step = accumulated[step.last] - accumulated[step.first - ONE_DAY]
            in_year = accumulated[step.last] - accumulated[last_new_years_eve]
            values.append(StepValues(value=in_step, total=in_year))
        return values

    def _share_values(self, goal: Goal) -> list[StepValues]:
        """Return the share of members for whom an obligation, such as a welcome call, was met."""
        obligation = goal.part
        if goal.stocks:
            # Leader education is a share of those in office on a day, so both numbers are stocks.
            dues = self._stock(f"{obligation}.due")
            met_counts = self._stock(f"{obligation}.met")
        else:
            dues = self._due_without_waiting(obligation)
            met_counts = self._sums(f"{obligation}.met")
        return [
            StepValues(ratio(met or 0, due or 0), due=due, met_count=met)
            for due, met in zip(dues, met_counts, strict=True)
        ]

    def _due_without_waiting(self, obligation: str) -> list[int | None]:
        """Count the members due in each step, except those who can still be reached in time.

        A day is "settled" once the deadlines of the members counted on it have passed. For example,
        a welcome call is due within seven days of joining, so on 20 May the days up to 12 May are
        settled. May's count is then everybody who joined on 1 to 12 May, plus those who joined
        later and have already been called.
        """
        due = self._accumulate(f"{obligation}.due")
        met = self._accumulate(f"{obligation}.met")
        counts: list[int | None] = []
        for step in self.steps:
            day_before = step.first - ONE_DAY
            # Clamp the day to the step. It is `day_before` if none of the step's days is settled,
            # and `step.last` if all of them are.
            last_settled = min(max(last_settled_day(obligation), day_before), step.last)
            due_on_settled_days = due[last_settled] - due[day_before]
            met_on_later_days = met[step.last] - met[last_settled]
            counts.append(due_on_settled_days + met_on_later_days)
        return counts

    def _sums(self, *measures: str) -> list[int | None]:
        totals = self._accumulate(*measures)
        return [totals[step.last] - totals[step.first - ONE_DAY] for step in self.steps]

    def _stock(self, *measures: str) -> list[int | None]:
        """Return a stock's value at the end of each step, including all earlier years' changes.

        The current step ends today. Future steps get None.
        """
        opening = select(func.sum(YearCounter.value)).where(
            YearCounter.unit == self.unit,
            YearCounter.measure.in_(_stored_measures_matching(self.session, self.unit, measures)),
            YearCounter.year < self.steps[0].first.year,
        )
        from_earlier_years = int(self.session.scalar(opening) or 0)
        accumulated = self._accumulate(*measures)
        values: list[int | None] = []
        for step in self.steps:
            if step.first > self.today:
                values.append(None)
            else:
                values.append(from_earlier_years + accumulated[min(step.last, self.today)])
        return values

    def _accumulate(self, *measures: str) -> dict[date, int]:
        """Map each day to the sum of these measures' changes up to and including that day.

        The sums start on 1 January of the year in which the series begins. The result also maps
        the day before that to 0.
        """
        first = date(self.steps[0].first.year, 1, 1)
        last = self.steps[-1].last
        amounts = values_by_day(self.session, self.unit, measures, first, last)
        day = first - ONE_DAY
        total = 0
        totals = {day: total}
        while day < last:
            day += ONE_DAY
            total += amounts.get(day, 0)
            totals[day] = total
        return totals


def values_by_day(
    session: Session, unit: str, measures: Collection[str], first: date, last: date
) -> dict[date, int]:
    """Return the daily sums of the matching measures. Days without data are omitted."""
    query = (
        select(DayCounter.day, func.sum(DayCounter.value))
        .where(
            DayCounter.unit == unit,
            DayCounter.measure.in_(_stored_measures_matching(session, unit, measures)),
            DayCounter.day.between(first, last),
        )
        .group_by(DayCounter.day)
    )
    return {day: int(value) for day, value in session.execute(query)}


def _stored_measures_matching(session: Session, unit: str, names: Collection[str]) -> list[str]:
    """Return the unit's stored measure names that match these names or prefixes.

    Querying by full name instead of by prefix lets the database use its index.
    """
    query = select(YearCounter.measure).where(YearCounter.unit == unit).distinct()
    return [measure for measure in session.scalars(query) if matches(measure, names)]
