"""Collects all the demo's data, in the order in which it must be sent."""

from collections.abc import Iterable
from datetime import date
from itertools import chain

from infra.config import SERVICES
from samtal.demo import (
    activities,
    annual_plan,
    conversations,
    doors,
    education,
    members,
    organisation,
    proposals,
    replies,
    roles,
    statements,
    voice,
)
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Plan
from samtal.demo.story_events import Stage, StoryEvent


def stages(plan: Plan) -> list[Stage]:
    """Return the demo's data up to today, in stages. The data needed for signing in comes first."""

    def stage(title: str, *events: Iterable[StoryEvent], after: tuple[str, ...] = ()) -> Stage:
        return Stage(title, [event for event in chain(*events) if event.on <= plan.today], after)

    everybody = members.generate(plan)
    by_branch: dict[Branch, list[Member]] = {branch: [] for branch in plan.branches}
    for member in everybody:
        by_branch[member.branch].append(member)
    # The first `demo_size` of `everybody` are the demo branch's members from before the first year.
    own = by_branch[plan.demo]
    demo_size = plan.demo.size
    held = roles.generate(plan, by_branch)
    first_roles = [
        held_role
        for held_role in held
        if held_role.member.branch.is_demo and held_role.member.is_active
    ]
    other_roles = [held_role for held_role in held if held_role not in first_roles]
    author = proposals.find_author(plan, own, held)
    # Visitors sign in as this member, whose home page is to ask for the fee.
    author.paid_until = max(author.joined_on, date(plan.started_on.year - 1, 12, 31))
    calendar = activities.generate(plan)
    reports = list(conversations.reports(plan, by_branch))
    areas = list(doors.areas(plan))
    waves = [replies.Wave(plan, number) for number in range(len(replies.WAVES))]
    return [
        stage("Units", organisation.units(plan)),
        stage("The demo branch", map(members.join, everybody[:demo_size])),
        stage("The demo branch", (roles.appointment(plan, held_role) for held_role in first_roles)),
        stage(
            "Targets and plans",
            conversations.campaign(plan, reports + areas),
            organisation.targets(plan),
            annual_plan.templates(plan),
            education.catalogue(plan),
            members.prospects(plan, everybody),
            after=SERVICES,
        ),
        stage(
            "Targets and plans",
            organisation.breakdowns(plan),
            annual_plan.annual_plans(plan),
            education.sessions(plan),
        ),
        stage("Members", map(members.join, everybody[demo_size:])),
        stage("Conversations", reports),
        stage(
            "Roles and calls",
            # These two wait for mail, so they come first, while other requests use the time.
            replies.application(plan, own),
            replies.petition(plan),
            (wave.invitation() for wave in waves),
            (roles.appointment(plan, held_role) for held_role in other_roles),
            members.calls(plan, everybody),
            roles.mentorships(plan, own, held),
            roles.tasks(plan, by_branch),
            organisation.commitments(plan),
            organisation.agreements(plan),
        ),
        stage(
            "Activities and doors",
            voice.consultations(plan, everybody),
            statements.consultations(plan, own, author),
            voice.nominations(plan, own),
            areas,
            activities.series(plan, own),
            activities.conferences(plan),
            (activities.planning(plan, activity, own) for activity in calendar),
            after=("campaign",),
        ),
        stage(
            "Activities and doors",
            activities.reports(plan, calendar, by_branch),
            activities.guests(plan, calendar),
            proposals.proposals(plan, author, calendar),
            voice.host_offer(plan, author.id),
            voice.leaders(plan, first_roles, activities.next_open(plan, calendar)),
        ),
        stage("Courses", education.offers(plan, everybody, held), after=("training",)),
        stage(
            "Courses",
            education.completions(plan, everybody),
            education.leader_session_reports(plan),
            education.own_sessions(plan, own),
        ),
        stage(
            "The panel",
            (wave.answers() for wave in waves),
            voice.visibility(plan, held),
        ),
        stage("Departures", members.departures(everybody)),
        stage("Mailings", voice.mailings(plan, activities.next_open(plan, calendar))),
    ]
