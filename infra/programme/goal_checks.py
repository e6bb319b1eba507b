"""Checks that a programme's goals are consistent with their counters and with each other.

The helpers of `check_goals` yield pairs of a goal's faulty field and the message about it.
"""

from collections.abc import Iterator

from infra.programme.counters import COUNTERS, OWN, RESERVED_KEYS, SHARES, available_counts
from infra.programme.faults import Fault, unknown
from infra.programme.model import Goal, Programme
from infra.programme.vocabulary import (
    FIGURES,
)

MAX_MAIN_GOALS = 4

MAX_TARGET = 1_000_000_000


def check_counters(programme: Programme) -> Iterator[Fault]:
    for key in programme.counters:
        if key in RESERVED_KEYS:
            message = f'Samtal has a counter with this key. Use another, such as "our_{key}".'
            yield Fault(f"counters.{key}", message)


def check_goals(programme: Programme) -> Iterator[Fault]:
    counters = available_counts(programme)
    for key, goal in programme.goals.items():
        # A goal that counts all courses has the same value as the figure, so it may share its key.
        is_same_as_figure = key == "courses_completed" and goal.counts == "courses"
        if key in FIGURES and not is_same_as_figure:
            message = f'The goal board has a figure with this key. Use another: "{key}_goal".'
            yield Fault(f"goals.{key}", message)
        if goal.counts not in counters:
            as_written = [name.removeprefix(f"{OWN}.") for name in counters]
            message = unknown("counter", goal.counts, as_written)
            remedy = "To count something of your own, declare it in a section [counters.KEY]."
            yield Fault(f"goals.{key}.counts", f"{message} {remedy}")
            continue
        if goal.first_year and goal.last_year and goal.last_year < goal.first_year:
            yield Fault(f"goals.{key}.last_year", "Is before first_year. Use a later year.")
        for name, message in (*_check_goal_levels(programme, goal), *_check_goal_target(goal)):
            yield Fault(f"goals.{key}.{name}", message)


def _check_goal_levels(programme: Programme, goal: Goal) -> Iterator[tuple[str, str]]:
    if goal.counter == "roles" and not goal.levels:
        yield "levels", 'Is missing. Say which units should have the role, such as ["branch"].'
    elif goal.counter != "roles" and goal.levels:
        yield "levels", "Applies only to a goal that counts a role. Remove it."
    else:
        for level in goal.levels:
            if level not in programme.levels:
                yield "levels", unknown("level", level, programme.levels)


def _check_goal_target(goal: Goal) -> Iterator[tuple[str, str]]:
    counter = COUNTERS[goal.counter]
    is_share = counter.kind in SHARES
    for name, value in (("target", goal.target), ("baseline", goal.baseline)):
        if value is None:
            continue
        if is_share and not 0 <= value <= 1:
            yield name, "The goal is a share. Write a number from 0 to 1, such as 0.9."
        elif not is_share and not (0 <= value <= MAX_TARGET and value % 1 == 0):
            yield name, f"The goal is a count. Write a whole number from 0 to {MAX_TARGET}."
    if counter.counts_units and goal.target is not None:
        yield "target", "Does not apply, since the number of units gives the target. Remove it."
    if goal.must_grow and (is_share or counter.counts_units or goal.counter == "left"):
        yield "must_grow", "Does not apply to this counter. Remove it."
    elif goal.must_grow and goal.target is not None:
        yield "target", "With must_grow, the year before gives the target. Remove one of them."


def check_main_goals(programme: Programme) -> Iterator[Fault]:
    main = [goal for goal in programme.goals.values() if goal.main]
    if not main:
        yield Fault("goals", "No goal is a main goal. Add main = true to at least one.")
    # The number of main goals can rise only in a goal's first year, so check only those years.
    # A goal without a first year has always applied, so it is checked in the year 0.
    years = {goal.first_year or 0 for goal in main}
    goals_per_year = [sum(goal.applies_in(year) for goal in main) for year in years]
    if any(count > MAX_MAIN_GOALS for count in goals_per_year):
        message = f"A year can have at most {MAX_MAIN_GOALS} main goals. Remove main from some."
        yield Fault("goals", message)
