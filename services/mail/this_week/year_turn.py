"""Lists a unit's steps at the turn of the year, and says which of them are done."""

from collections.abc import Collection
from dataclasses import replace
from datetime import date, timedelta

from infra.contracts.weeks import Calendars, GoalPaces, PeopleOfUnits, year_turn_ends_on
from infra.programme.current import PROGRAMME
from services.mail.this_week.rules import (
    Facts,
    record_completions,
    report_activities,
    suggest_chore,
)
from services.mail.this_week.things import Kind, State, Thing

RUNNING_TERM = timedelta(days=183)
"""A term that ends sooner than this after the annual meeting was up for election there."""


def list_steps(
    facts: Facts, people: PeopleOfUnits, calendars: Calendars, goals: GoalPaces
) -> list[Thing]:
    """Return the steps that apply to a unit from January to April, in the order of doing them.

    The targets and the board are left out while they are urgent enough to have a line of their own.
    """
    today = facts.today
    if today > year_turn_ends_on(today):
        return []
    steps = []
    reports: dict[Kind, Thing | None] = {
        "report_activities": report_activities(facts),
        "record_completions": record_completions(facts),
    }
    for kind, ended in reports.items():
        if ended and ended.day and ended.day.year < today.year:
            steps.append(replace(ended, state="open"))
        elif goals.has_last_report:
            steps.append(Thing(kind=kind, state="done"))
    if lapses := suggest_chore(facts, "end_lapses"):
        steps.append(replace(lapses, state="later" if facts.is_too_early_to_end else "open"))
    elif people.records_fees:
        steps.append(Thing(kind="end_lapses", state="done"))
    if goals.has_last_report:
        steps.append(Thing(kind="print_report", year=today.year - 1, state="open"))
    if goals.has_divided_targets is not None and not goals.targets_year:
        state: State = "done" if goals.has_divided_targets else "open"
        steps.append(Thing(kind="set_targets", year=today.year, state=state))
    if calendars.annual_meeting or _expects_election(today, people.first_term_ends_on, goals):
        meeting, board = _election(today, people.first_term_ends_on, calendars)
        steps += [meeting] if people.items[0].expired_terms else [meeting, board]
    return steps


def apply_skips(step: Thing, skipped: Collection[str]) -> Thing:
    """Return the step with the state that it has after the unit's chair has skipped some steps.

    No record shows that a report was printed, so skipping that step is how it gets done.
    """
    if step.kind not in skipped or step.state == "done":
        return step
    return replace(step, state="done" if step.kind == "print_report" else "skipped")


def _expects_election(today: date, term_ends_on: date | None, goals: GoalPaces) -> bool:
    """Whether a term ends this spring. Without terms, a unit that is not new is also asked."""
    if term_ends_on:
        return term_ends_on <= year_turn_ends_on(today)
    kinds = PROGRAMME.activity_kinds.values()
    return goals.has_last_report and any(kind.elects for kind in kinds)


def _election(today: date, term_ends_on: date | None, calendars: Calendars) -> tuple[Thing, Thing]:
    """Return the steps of the annual meeting and of the new board."""
    hold = Thing(kind="hold_meeting", state="open")
    enter = Thing(kind="enter_board", state="open")
    if not (meeting := calendars.annual_meeting):
        return hold, enter
    hold = replace(hold, day=meeting.day, activity_id=meeting.id)
    if meeting.day > today:
        return replace(hold, state="later"), replace(enter, state="later")
    if term_ends_on and term_ends_on > meeting.day + RUNNING_TERM:
        enter = replace(enter, state="done")
    # After its day, an unreported meeting is among the activities to report.
    return replace(hold, state="done" if meeting.is_held or meeting.day < today else "open"), enter
