"""Collects all the demo's data, in the order in which it must be sent.

The stages run one after another, but the events within a stage run in any order. An event must
therefore be in a later stage than what it refers to: a member before their role, an activity before
its attendance. `waits_for` names the services that must first have handled all earlier events,
because they keep copies of members or units. A stage's title is shown in the progress bar.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from itertools import chain

from infra.config import SERVICES
from infra.domain.organisation.roles import OFFICER_ROLES
from samtal.demo import (
    activities,
    activity_calendar,
    annual_plan,
    conversations,
    course_offers,
    doors,
    education,
    goal_targets,
    member_events,
    members,
    organisation,
    panel_waves,
    proposals,
    replies,
    roles,
    statements,
    voice,
)
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Plan
from samtal.demo.roles import HeldRole
from samtal.demo.story_events import Stage, StoryEvent


@dataclass(frozen=True)
class Cast:
    """The demo's invented people and their roles, which several stages share."""

    everybody: list[Member]
    by_branch: dict[Branch, list[Member]]
    in_demo: list[Member]
    """The members of the demo branch."""
    all_roles: list[HeldRole]
    sign_in_roles: list[HeldRole]
    """The roles of the demo branch's active members, among which visitors choose to sign in."""
    visitor: Member
    """The ordinary member whom a visitor becomes by signing in without a role."""


def stages(plan: Plan) -> list[Stage]:
    """Return the demo's data up to today, in stages. The data needed for signing in comes first."""
    cast = _invent_cast(plan)
    calendar = activity_calendar.generate(plan)
    reports = list(conversations.reports(plan, cast.by_branch))
    areas = list(doors.areas(plan))
    waves = [panel_waves.Wave(plan, number) for number in range(len(panel_waves.WAVES))]
    first_members = members.earlier_in_demo(plan, cast.everybody)
    other_members = cast.everybody[len(first_members) :]
    all_stages = [
        _stage("Units", organisation.units(plan)),
        _stage("The demo branch", map(member_events.join, first_members)),
        _stage("The demo branch", _appointments(plan, cast.sign_in_roles)),
        *_targets_and_plans(plan, cast, reports + areas),
        _stage("Members", map(member_events.join, other_members)),
        _stage("Conversations", reports),
        _roles_and_calls(plan, cast, waves),
        *_activities_and_doors(plan, cast, calendar, areas),
        *_courses(plan, cast),
        # A stage's events are sent at the same time, and the wave that closes last is the latest.
        *(_stage("The panel", [wave.answers()]) for wave in waves),
        _stage("The panel", voice.visibility(plan, cast.all_roles)),
        _stage("Departures", member_events.departures(cast.everybody)),
        _stage("Mailings", voice.mailings(plan, activities.coming_with_guests(plan, calendar))),
    ]
    return [_without_future(stage, plan.today) for stage in all_stages]


def _invent_cast(plan: Plan) -> Cast:
    everybody = members.generate(plan)
    by_branch: dict[Branch, list[Member]] = {branch: [] for branch in plan.branches}
    for member in everybody:
        by_branch[member.branch].append(member)
    in_demo = by_branch[plan.demo]
    all_roles = roles.generate(plan, by_branch)
    officer_ids = {
        held_role.member.id for held_role in all_roles if held_role.role in OFFICER_ROLES
    }
    members.give_phone_numbers(plan, everybody, officer_ids)
    sign_in_roles = [
        held_role
        for held_role in all_roles
        if held_role.member.branch.is_demo and held_role.member.is_active
    ]
    visitor = proposals.find_author(plan, in_demo, all_roles)
    # Leave this year's fee unpaid, so that the visitor sees the home page's request to pay.
    visitor.paid_until = max(visitor.joined_on, date(plan.started_on.year - 1, 12, 31))
    return Cast(everybody, by_branch, in_demo, all_roles, sign_in_roles, visitor)


def _targets_and_plans(plan: Plan, cast: Cast, report_events: list[StoryEvent]) -> list[Stage]:
    """Create the party's targets, templates and courses, and then what is based on them."""
    joins = map(member_events.join, cast.in_demo)
    result_events = chain(joins, member_events.departures(cast.in_demo), report_events)
    return [
        _stage(
            "Targets and plans",
            conversations.campaign(plan, report_events),
            goal_targets.targets(plan),
            annual_plan.templates(plan),
            education.catalogue(plan),
            member_events.prospects(plan, cast.everybody),
            waits_for=SERVICES,
        ),
        _stage(
            "Targets and plans",
            goal_targets.breakdowns(plan, result_events),
            annual_plan.annual_plans(plan),
            education.sessions(plan),
        ),
    ]


def _roles_and_calls(plan: Plan, cast: Cast, waves: list[panel_waves.Wave]) -> Stage:
    other_roles = [held_role for held_role in cast.all_roles if held_role not in cast.sign_in_roles]
    return _stage(
        "Roles and calls",
        # These two wait for mail, so they come first, while other requests use the time.
        replies.application(plan, cast.in_demo),
        replies.petition(plan),
        (wave.invitation() for wave in waves),
        _appointments(plan, other_roles),
        member_events.welcome_calls(plan, cast.everybody),
        member_events.fee_calls(plan, cast.everybody),
        roles.mentorships(plan, cast.in_demo, cast.all_roles),
        roles.tasks(plan, cast.by_branch),
        organisation.commitments(plan),
        organisation.agreements(plan),
    )


def _activities_and_doors(
    plan: Plan, cast: Cast, calendar: list[activity_calendar.Activity], areas: list[StoryEvent]
) -> list[Stage]:
    """Create the activities, and then their attendance, guests, proposals and leaders."""
    return [
        _stage(
            "Activities and doors",
            voice.consultations(plan, cast.everybody),
            statements.consultations(plan, cast.in_demo, cast.visitor),
            voice.nominations(plan, cast.in_demo),
            areas,
            activities.series(plan, cast.in_demo),
            activities.conferences(plan),
            (activities.planning(plan, activity, cast.in_demo) for activity in calendar),
            waits_for=("campaign",),
        ),
        _stage(
            "Activities and doors",
            activities.reports(plan, calendar, cast.by_branch),
            activities.guests(plan, calendar),
            proposals.proposals(plan, cast.visitor, calendar),
            voice.host_offer(plan, cast.visitor.id),
            voice.leaders(plan, cast.sign_in_roles, activities.coming_with_guests(plan, calendar)),
        ),
    ]


def _courses(plan: Plan, cast: Cast) -> list[Stage]:
    """Offer the courses, and then record who completed them."""
    offers = course_offers.offers(plan, cast.everybody, cast.all_roles)
    return [
        _stage("Courses", offers, waits_for=("training",)),
        _stage(
            "Courses",
            course_offers.completions(plan, cast.everybody),
            education.leader_session_reports(plan),
            education.own_sessions(plan, cast.in_demo),
        ),
    ]


def _appointments(plan: Plan, held_roles: list[HeldRole]) -> list[StoryEvent]:
    return [roles.appointment(plan, held_role) for held_role in held_roles]


def _stage(title: str, *events: Iterable[StoryEvent], waits_for: tuple[str, ...] = ()) -> Stage:
    return Stage(title, list(chain(*events)), waits_for)


def _without_future(stage: Stage, today: date) -> Stage:
    return stage._replace(events=[event for event in stage.events if event.on <= today])
