"""Gathers the data for a unit's weekly to-do list, with only one call to each service."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from typing import Any

from infra.contracts import weeks
from infra.contracts.weeks import Calendar, Calendars, WeekRequest
from infra.database import Database
from infra.domain.organisation.role_scopes import scopes_of_roles
from infra.localisation import clock
from infra.programme.tree import Tree
from services.mail.choices.reminder_limit import count_unwarned
from services.mail.lookups import Lookups, WeekCall, debtor_pages, gather_week
from services.mail.this_week.rules import (
    MAILED_ABOVE_BRANCHES,
    MAILED_IN_BRANCHES,
    Facts,
    Source,
    Thing,
    UndoneOfUnit,
    UndoneResponse,
    WeekResponse,
    by_urgency,
    chore,
    join_calls,
    may_do,
    things_to_do,
)
from services.mail.this_week.year_turn import apply_skips, list_steps

WEEK_CALLS: Mapping[Source, WeekCall] = {
    "membership": weeks.GET_MEMBERSHIP_WEEK,
    "campaign": weeks.GET_CAMPAIGN_WEEK,
    "training": weeks.GET_TRAINING_WEEK,
    "metrics": weeks.GET_METRICS_WEEK,
}
ABOVE_BRANCHES = ("party", "district")

Responses = dict[Source, Any]
"""Each service's response, or None if it was unavailable."""


def read_week(database: Database, lookups: Lookups, tree: Tree, unit: str) -> WeekResponse:
    """Return all of a unit's things and yearly steps, from which `list_for_reader` chooses."""
    is_above = tree.check_known(unit).kind in ABOVE_BRANCHES
    request = WeekRequest(unit=unit, skip_branch_work=is_above)
    responses = _fetch_all(lookups, request, list(WEEK_CALLS))
    facts = _facts(tree, unit, responses)
    if lapses := chore(facts, "end_lapses"):
        is_too_early = _is_too_early_to_end(database, lookups, lapses.branches or [unit])
        facts = replace(facts, is_too_early_to_end=is_too_early)
    missing = _missing(responses)
    steps: list[Thing] = []
    if not missing and not facts.not_started:
        steps = list_steps(
            facts, responses["membership"], responses["campaign"], responses["metrics"]
        )
    things = join_calls(things_to_do(facts))
    return WeekResponse(
        things=things, year_turn=steps, not_started=facts.not_started, missing=missing
    )


def _is_too_early_to_end(database: Database, lookups: Lookups, units: list[str]) -> bool:
    for page in debtor_pages(lookups, units):
        with database.read_only() as session:
            if count_unwarned(session, page):
                return True
    return False


def list_for_reader(
    week: WeekResponse, skipped: list[str], is_listed: Callable[[Thing], bool]
) -> WeekResponse:
    """Return one reader's list, on which their next open step stands for the turn of the year."""
    steps = [apply_skips(step, skipped) for step in week.year_turn if is_listed(step)]
    unfinished = {step.kind for step in steps if step.state != "done"}
    things = [thing for thing in week.things if is_listed(thing) and thing.kind not in unfinished]
    things += [step for step in steps if step.state == "open"][:1]
    return replace(week, things=by_urgency(things), year_turn=steps, skipped=skipped)


def is_mailed(unit_kind: str, roles: Collection[str], thing: Thing) -> bool:
    """Whether Monday's mail has a thing. Last year's activities belong to the annual report."""
    kinds = MAILED_ABOVE_BRANCHES if unit_kind in ABOVE_BRANCHES else MAILED_IN_BRANCHES
    precedes_report = thing.kind == "report_activities" and thing.state is not None
    return (thing.kind in kinds or precedes_report) and may_do(thing, scopes_of_roles(roles))


def read_undone(lookups: Lookups, tree: Tree, unit: str) -> UndoneResponse:
    """Return the overdue items on the weekly to-do lists of a unit and of its child units.

    The training and metrics services are not called, because their data (course sessions and
    goals) never makes an item overdue.
    """
    request = WeekRequest(unit=unit, children=True)
    responses = _fetch_all(lookups, request, ["membership", "campaign"])
    items = []
    for code in request.units(tree):
        things = things_to_do(_facts(tree, code, responses))
        items.append(UndoneOfUnit(unit=code, things=[thing for thing in things if thing.is_undone]))
    return UndoneResponse(items=items, missing=_missing(responses))


def _fetch_all(lookups: Lookups, request: WeekRequest, sources: list[Source]) -> Responses:
    responses = gather_week(lookups, {source: WEEK_CALLS[source] for source in sources}, request)
    return {source: responses.get(source) for source in sources}


def _missing(responses: Responses) -> list[Source]:
    return [source for source, response in responses.items() if response is None]


def _facts(tree: Tree, unit: str, responses: Responses) -> Facts:
    people = responses["membership"]
    calendars = responses["campaign"]
    goals = responses.get("metrics")
    calendar = None
    branches = []
    training = responses.get("training")
    is_local = tree.check_known(unit).kind not in ABOVE_BRANCHES
    if calendars and not is_local:
        nodes = map(tree.check_known, tree.subtree(unit))
        codes = [node.code for node in nodes if node.kind == "branch" and node.open]
        branches = _calendars(tree, codes, calendars)
    elif calendars:
        [calendar] = _calendars(tree, [unit], calendars)
    return Facts(
        today=clock.today(),
        people=people
        and next((unit_people for unit_people in people.items if unit_people.unit == unit), None),
        nearest=training if is_local else None,
        calendar=calendar,
        branches=branches,
        unanswered=calendars and calendars.unanswered.get(unit),
        proposals=calendars and calendars.proposals.get(unit),
        goals=goals.items if goals else (),
        targets_year=goals and goals.targets_year,
        unreported=calendars and calendars.unreported,
        unreported_sessions=training and training.unreported,
        passed_up=people.passed_up if people else {},
        waiting=(people.waiting if people else {}) | (calendars.waiting if calendars else {}),
    )


def _calendars(tree: Tree, units: list[str], calendars: Calendars) -> list[Calendar]:
    """Return the dates of each unit's latest and next activity, counting the units below it."""
    own = {calendar.unit: calendar for calendar in calendars.items}
    merged = []
    for unit in units:
        parts = [own[code] for code in tree.subtree(unit) if code in own]
        last_on = max((part.last_on for part in parts if part.last_on), default=None)
        next_on = min((part.next_on for part in parts if part.next_on), default=None)
        merged.append(Calendar(unit=unit, last_on=last_on, next_on=next_on))
    return merged
