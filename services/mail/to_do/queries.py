"""Asks the other services about a unit, and makes its weekly to-do list of their answers.

`read_week` makes the whole unit's list with `rules.py`, and `list_for_reader` narrows it to one
officer. Each line is a `ToDo`, such as "call four new members".

From January to April, a unit also has a checklist, the *yearly steps*: report last year's
activities, print the annual report, hold the annual meeting, and so on. A step is a `ToDo` with a
`state`: open, later, done or skipped.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace

from infra.contracts import weeks
from infra.contracts.weeks import (
    Calendar,
    Calendars,
    GoalPaces,
    PeopleFacts,
    PeopleOfUnits,
    TrainingWeek,
    WeekRequest,
)
from infra.database import Database
from infra.domain.organisation.role_scopes import scopes_of_roles
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import not_none
from services.mail.lookups import Lookups, WeekCall, debtor_pages, gather_week
from services.mail.preferences.reminder_limit import count_unwarned
from services.mail.to_do.rules import Facts, list_to_dos, suggest_for_waiting_people
from services.mail.to_do.to_dos import (
    MAILED_ABOVE_BRANCHES,
    MAILED_IN_BRANCHES,
    Source,
    ToDo,
    UndoneOfUnit,
    UndoneResponse,
    WeekResponse,
    by_urgency,
    combine_phone_calls,
    may_do,
)
from services.mail.to_do.yearly_steps import apply_skips, list_steps

WEEK_CALLS: Mapping[Source, WeekCall] = {
    "membership": weeks.GET_MEMBERSHIP_WEEK,
    "campaign": weeks.GET_CAMPAIGN_WEEK,
    "training": weeks.GET_TRAINING_WEEK,
    "metrics": weeks.GET_METRICS_WEEK,
}
ABOVE_BRANCHES = ("party", "district")


@dataclass(frozen=True, kw_only=True)
class Responses:
    """Each service's response, or None if it was not asked or is `missing` (unavailable)."""

    membership: PeopleOfUnits | None = None
    campaign: Calendars | None = None
    training: TrainingWeek | None = None
    metrics: GoalPaces | None = None
    missing: list[Source]


def read_week(database: Database, lookups: Lookups, tree: Tree, unit: str) -> WeekResponse:
    """Return all of a unit's to-dos and yearly steps, from which `list_for_reader` chooses."""
    is_above_branches = tree.check_known(unit).kind in ABOVE_BRANCHES
    request = WeekRequest(unit=unit, skip_branch_work=is_above_branches)
    responses = _fetch_all(lookups, request, list(WEEK_CALLS))
    facts = _facts(tree, unit, responses)
    line_about_lapses = suggest_for_waiting_people(facts, "end_lapses")
    if line_about_lapses:
        # A branch ends its own lapsed memberships, and its line names no `branches`. A district or
        # the party ends only those of the named branches, which have no officer for that.
        units_with_lapses = line_about_lapses.branches or [unit]
        is_too_early = _is_too_early_to_end(database, lookups, units_with_lapses)
        facts = replace(facts, is_too_early_to_end=is_too_early)
    return WeekResponse(
        to_dos=combine_phone_calls(list_to_dos(facts)),
        yearly_steps=_yearly_steps(facts, responses),
        not_started=facts.has_no_members,
        missing=responses.missing,
    )


def _is_too_early_to_end(database: Database, lookups: Lookups, units: list[str]) -> bool:
    """Whether any lapsed member is *unwarned*: has not had 30 days to pay after a last reminder.

    Ending lapsed memberships is suggested only when all those members have been warned.
    """
    for page in debtor_pages(lookups, units):
        with database.read_only() as session:
            if count_unwarned(session, page):
                return True
    return False


def _yearly_steps(facts: Facts, responses: Responses) -> list[ToDo]:
    if responses.missing or facts.has_no_members:
        return []
    people = not_none(responses.membership)
    return list_steps(facts, people, not_none(responses.campaign), not_none(responses.metrics))


def list_for_reader(
    week: WeekResponse, skipped: list[str], is_listed: Callable[[ToDo], bool]
) -> WeekResponse:
    """Return one officer's list, with only the to-dos and steps that pass `is_listed`.

    The yearly checklist takes only one line among the to-dos: the officer's first open step.
    `skipped` has the kinds of the steps that the unit's chair has skipped.

    A to-do such as `end_lapses` can also be a step. Until that step is done, the to-do gets no
    line of its own. Skipping the step therefore takes the to-do off the list altogether.
    """
    steps = [apply_skips(step, skipped) for step in week.yearly_steps if is_listed(step)]
    unfinished = {step.kind for step in steps if step.state != "done"}
    to_dos = [to_do for to_do in week.to_dos if is_listed(to_do) and to_do.kind not in unfinished]
    open_steps = [step for step in steps if step.state == "open"]
    if open_steps:
        to_dos.append(open_steps[0])
    return replace(week, to_dos=by_urgency(to_dos), yearly_steps=steps, skipped=skipped)


def is_mailed(unit_kind: str, roles: Collection[str], to_do: ToDo) -> bool:
    """Whether a to-do belongs in Monday's mail to an officer who holds `roles`."""
    mailed_kinds = MAILED_ABOVE_BRANCHES if unit_kind in ABOVE_BRANCHES else MAILED_IN_BRANCHES
    # Reporting activities is routine, and not mailed. As a yearly step, however, it concerns last
    # year's activities, which must be reported before the annual report is printed.
    is_for_annual_report = to_do.kind == "report_activities" and to_do.is_yearly_step
    is_worth_mailing = to_do.kind in mailed_kinds or is_for_annual_report
    return is_worth_mailing and may_do(to_do, scopes_of_roles(roles))


def read_undone(lookups: Lookups, tree: Tree, unit: str) -> UndoneResponse:
    """Return the to-dos that a unit and its child units have left undone, which means overdue.

    The training and metrics services are not called, because their data (course sessions and
    goals) never makes a to-do overdue.
    """
    request = WeekRequest(unit=unit, children=True)
    responses = _fetch_all(lookups, request, ["membership", "campaign"])
    items = []
    for code in request.units(tree):
        to_dos = list_to_dos(_facts(tree, code, responses))
        overdue = [to_do for to_do in to_dos if to_do.is_undone]
        items.append(UndoneOfUnit(unit=code, to_dos=overdue))
    return UndoneResponse(items=items, missing=responses.missing)


def _fetch_all(lookups: Lookups, request: WeekRequest, sources: list[Source]) -> Responses:
    answers = gather_week(lookups, {source: WEEK_CALLS[source] for source in sources}, request)
    return Responses(
        membership=answers.get("membership"),
        campaign=answers.get("campaign"),
        training=answers.get("training"),
        metrics=answers.get("metrics"),
        missing=[source for source in sources if answers.get(source) is None],
    )


def _facts(tree: Tree, unit: str, responses: Responses) -> Facts:
    """Collect what the services that answered say about one unit."""
    is_above_branches = tree.check_known(unit).kind in ABOVE_BRANCHES
    membership = responses.membership or PeopleOfUnits(items=[])
    campaign = responses.campaign or Calendars(items=[])
    training = responses.training
    metrics = responses.metrics

    # If campaign did not answer, make no calendars. An empty one would say that nothing is planned.
    own_calendar = None
    branch_calendars = []
    if responses.campaign and is_above_branches:
        branch_calendars = _calendars(tree, _open_branches(tree, unit), campaign)
    elif responses.campaign:
        [own_calendar] = _calendars(tree, [unit], campaign)

    return Facts(
        today=clock.today(),
        people=_people_of(unit, membership),
        calendar=own_calendar,
        branches=branch_calendars,
        unanswered_consultations=campaign.unanswered.get(unit),
        proposals=campaign.proposals.get(unit),
        # The rest is about the unit that the request named, even if `unit` is one of its children.
        # Only `read_undone` asks about children, and none of these facts makes a to-do overdue.
        branches_without_officer=membership.passed_up,
        waiting_counts={**membership.waiting, **campaign.waiting},
        unreported_activities=campaign.unreported,
        nearby_training=None if is_above_branches else training,
        unreported_sessions=training.unreported if training else None,
        goals=metrics.items if metrics else (),
        targets_year=metrics.targets_year if metrics else None,
    )


def _people_of(unit: str, response: PeopleOfUnits) -> PeopleFacts | None:
    return next((people for people in response.items if people.unit == unit), None)


def _open_branches(tree: Tree, unit: str) -> list[str]:
    nodes = [tree.check_known(code) for code in tree.subtree(unit)]
    return [node.code for node in nodes if node.kind == "branch" and node.open]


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
