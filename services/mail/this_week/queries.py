"""Gathers the data for a unit's weekly to-do list, with only one call to each service."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Any

from infra import clock
from infra.domain.correspondence import weeks
from infra.domain.correspondence.weeks import Calendar, Calendars, WeekRequest
from infra.domain.organisation.roles import LEADERS
from infra.domain.tree import Tree
from services.mail.lookups import Lookups, WeekCall, gather_week
from services.mail.this_week.rules import (
    Facts,
    Source,
    Thing,
    UndoneOfUnit,
    UndoneResponse,
    WeekResponse,
    sort_for_roles,
    things_to_do,
)
from services.mail.this_week.year_turn import Chore, list_chores

WEEK_CALLS: Mapping[Source, WeekCall] = {
    "membership": weeks.GET_MEMBERSHIP_WEEK,
    "campaign": weeks.GET_CAMPAIGN_WEEK,
    "training": weeks.GET_TRAINING_WEEK,
    "metrics": weeks.GET_METRICS_WEEK,
}
ABOVE_BRANCHES = ("party", "district")
BRANCH_WORK = ("call_newcomers", "call_prospects", "offer_course", "catch_up")

Responses = dict[Source, Any]
"""Each service's response, or None if it was unavailable."""


def read_week(lookups: Lookups, tree: Tree, unit: str, roles: Collection[str] = ()) -> WeekResponse:
    """Return a unit's suggested actions and yearly chores, for a reader with these roles.

    Counting the work of all branches is slow, so a district's or the party's week includes it only
    if the reader has a role other than a leader's, such as welcome officer.
    """
    is_local = tree.check_known(unit).kind not in ABOVE_BRANCHES
    sources = [each for each in WEEK_CALLS if is_local or each != "training"]
    request = WeekRequest(unit=unit)
    if not is_local and not _specialities(roles):
        request = replace(request, skip_branch_work=True)
    responses = _fetch_all(lookups, request, sources)
    facts = _facts(tree, unit, responses)
    missing = _missing(responses)
    chores: list[Chore] = []
    if not missing and not facts.not_started:
        chores = list_chores(
            facts.today, responses["membership"], responses["campaign"], responses["metrics"]
        )
    return WeekResponse(
        things=things_to_do(facts), chores=chores, not_started=facts.not_started, missing=missing
    )


def adapt_week(week: WeekResponse, unit_kind: str, roles: Collection[str]) -> WeekResponse:
    """Return the week as the overview shows it to somebody with these roles.

    Above the branches, the branches' own work is shown only to the officers who specialise in it,
    such as a district's welcome officer, so that the leaders see their own level's actions.
    """
    things = week.things
    if unit_kind in ABOVE_BRANCHES:
        own = {each.kind for each in sort_for_roles(things, _specialities(roles)) if each.may_act}
        things = [each for each in things if each.kind not in BRANCH_WORK or each.kind in own]
    is_leader = any(role in LEADERS for role in roles)
    return replace(
        week, things=sort_for_roles(things, roles), chores=week.chores if is_leader else []
    )


def offers_fee_reminder(unit_kind: str, roles: Collection[str]) -> bool:
    """Whether to look for members to remind. Above the branches, leaders do not wait for that."""
    roles = _specialities(roles) if unit_kind in ABOVE_BRANCHES else roles
    return sort_for_roles([Thing(kind="remind_of_fee")], roles)[0].may_act


def read_undone(lookups: Lookups, tree: Tree, unit: str) -> UndoneResponse:
    """Return the overdue items on the weekly to-do lists of a unit and of its child units.

    The training and metrics services are not called, because their data (free course seats and
    goals) never makes an item overdue.
    """
    request = WeekRequest(unit=unit, children=True)
    responses = _fetch_all(lookups, request, ["membership", "campaign"])
    items = []
    for code in request.units(tree):
        things = things_to_do(_facts(tree, code, responses))
        items.append(UndoneOfUnit(unit=code, things=[each for each in things if each.is_undone]))
    return UndoneResponse(items=items, missing=_missing(responses))


def _specialities(roles: Collection[str]) -> list[str]:
    return [role for role in roles if role not in LEADERS]


def _fetch_all(lookups: Lookups, request: WeekRequest, sources: list[Source]) -> Responses:
    responses = gather_week(lookups, {source: WEEK_CALLS[source] for source in sources}, request)
    return {source: responses.get(source) for source in sources}


def _missing(responses: Responses) -> list[Source]:
    return [source for source, response in responses.items() if response is None]


def _facts(tree: Tree, unit: str, responses: Responses) -> Facts:
    people, calendars, goals = (
        responses["membership"],
        responses["campaign"],
        responses.get("metrics"),
    )
    calendar, branches = None, []
    if calendars and tree.check_known(unit).kind in ABOVE_BRANCHES:
        nodes = map(tree.check_known, tree.subtree(unit))
        codes = [node.code for node in nodes if node.kind == "branch" and node.open]
        branches = _calendars(tree, codes, calendars)
    elif calendars:
        [calendar] = _calendars(tree, [unit], calendars)
    return Facts(
        today=clock.today(),
        people=people and next((each for each in people.items if each.unit == unit), None),
        nearest=responses.get("training"),
        calendar=calendar,
        branches=branches,
        unanswered=calendars and calendars.unanswered.get(unit),
        proposals=calendars and calendars.proposals.get(unit),
        goals=goals.items if goals else (),
        targets_year=goals and goals.targets_year,
        report_year=goals and goals.report_year,
    )


def _calendars(tree: Tree, units: list[str], calendars: Calendars) -> list[Calendar]:
    """Return the dates of each unit's latest and next activity, counting the units below it."""
    own = {each.unit: each for each in calendars.items}
    merged = []
    for unit in units:
        parts = [own[code] for code in tree.subtree(unit) if code in own]
        last_on = max((each.last_on for each in parts if each.last_on), default=None)
        next_on = min((each.next_on for each in parts if each.next_on), default=None)
        merged.append(Calendar(unit=unit, last_on=last_on, next_on=next_on))
    return merged
