"""Lists a unit's yearly steps, and says which of them are done.

The *yearly steps* are a checklist for January to April: report last year's activities, print the
annual report, hold the annual meeting, and so on. A step is a `ToDo` with a `state`, which is open,
done, skipped, or `later` if the step cannot be done yet.
"""

from collections.abc import Collection
from dataclasses import replace
from datetime import date, timedelta

from infra.contracts.weeks import Calendars, GoalPaces, PeopleOfUnits, yearly_steps_end_on
from infra.programme.current import PROGRAMME
from services.mail.to_do.rules import (
    Facts,
    record_completions,
    report_activities,
    suggest_for_waiting_people,
)
from services.mail.to_do.to_dos import Kind, State, ToDo

RUNNING_TERM = timedelta(days=183)
"""A term that ends sooner than this after the annual meeting was up for election there."""


def list_steps(
    facts: Facts, people: PeopleOfUnits, calendars: Calendars, goals: GoalPaces
) -> list[ToDo]:
    """Return the steps that apply to a unit from January to April, in the order of doing them.

    The targets and the board are left out while they are urgent enough to have a line of their own.
    """
    today = facts.today
    if today > yearly_steps_end_on(today):
        return []
    steps = []
    reports: dict[Kind, ToDo | None] = {
        "report_activities": report_activities(facts),
        "record_completions": record_completions(facts),
    }
    for kind, ended in reports.items():
        if ended and ended.day and ended.day.year < today.year:
            steps.append(replace(ended, state="open"))
        elif goals.has_last_report:
            steps.append(ToDo(kind=kind, state="done"))
    if lapses := suggest_for_waiting_people(facts, "end_lapses"):
        steps.append(replace(lapses, state="later" if facts.is_too_early_to_end else "open"))
    elif people.records_fees:
        steps.append(ToDo(kind="end_lapses", state="done"))
    if goals.has_last_report:
        steps.append(ToDo(kind="print_report", year=today.year - 1, state="open"))
    if goals.has_divided_targets is not None and not goals.targets_year:
        state: State = "done" if goals.has_divided_targets else "open"
        steps.append(ToDo(kind="set_targets", year=today.year, state=state))
    if calendars.annual_meeting or _expects_election(today, people.first_term_ends_on, goals):
        meeting, board = _election(today, people.first_term_ends_on, calendars)
        steps += [meeting] if people.items[0].expired_terms else [meeting, board]
    return steps


def apply_skips(step: ToDo, skipped: Collection[str]) -> ToDo:
    """Return the step with the state that it has after the unit's chair has skipped some steps.

    No record shows that a report was printed, so skipping that step is how it gets done.
    """
    if step.kind not in skipped or step.state == "done":
        return step
    return replace(step, state="done" if step.kind == "print_report" else "skipped")


def _expects_election(today: date, term_ends_on: date | None, goals: GoalPaces) -> bool:
    """Whether a term ends this spring. Without terms, a unit that is not new is also asked."""
    if term_ends_on:
        return term_ends_on <= yearly_steps_end_on(today)
    kinds = PROGRAMME.activity_kinds.values()
    return goals.has_last_report and any(kind.elects for kind in kinds)


def _election(today: date, term_ends_on: date | None, calendars: Calendars) -> tuple[ToDo, ToDo]:
    """Return the steps of the annual meeting and of the new board."""
    hold = ToDo(kind="hold_meeting", state="open")
    enter = ToDo(kind="enter_board", state="open")
    if not (meeting := calendars.annual_meeting):
        return hold, enter
    hold = replace(hold, day=meeting.day, activity_id=meeting.id)
    if meeting.day > today:
        return replace(hold, state="later"), replace(enter, state="later")
    if term_ends_on and term_ends_on > meeting.day + RUNNING_TERM:
        enter = replace(enter, state="done")
    # After its day, an unreported meeting is among the activities to report.
    return replace(hold, state="done" if meeting.is_held or meeting.day < today else "open"), enter
