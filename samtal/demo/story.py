"""All facts of a demo, in the order in which they can be played."""

from collections.abc import Iterable
from itertools import chain

from infra.config import SERVICES
from samtal.demo import (
    conversations,
    education,
    activities,
    members,
    organisation,
    posts,
    replies,
    trials,
    voice,
    annual_plan,
)
from samtal.demo.facts import Fact, Stage
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Plan


def stages(plan: Plan) -> list[Stage]:
    """Return the facts until today. What a visitor needs to sign in comes first."""

    def stage(title: str, *facts: Iterable[Fact], after: tuple[str, ...] = ()) -> Stage:
        return Stage(title, [fact for fact in chain(*facts) if fact.on <= plan.today], after)

    everybody = members.generate(plan)
    by_branch: dict[Branch, list[Member]] = {branch: [] for branch in plan.branches}
    for member in everybody:
        by_branch[member.branch].append(member)
    own, size = by_branch[plan.demo], plan.demo.size
    held = posts.generate(plan, by_branch)
    first_posts = [post for post in held if post.member.branch.is_demo and post.member.is_active]
    other_posts = [post for post in held if post not in first_posts]
    calendar = activities.generate(plan)
    waves = [replies.Wave(plan, number) for number in range(len(replies.WAVES))]
    return [
        stage("Units", organisation.units(plan)),
        stage("The demo branch", map(members.join, everybody[:size])),
        stage("The demo branch", (posts.appointment(plan, post) for post in first_posts)),
        stage(
            "Targets and plans",
            conversations.campaign(plan),
            organisation.targets(plan),
            annual_plan.templates(plan),
            education.catalogue(plan),
            trials.trials(plan),
            members.prospects(plan, everybody),
            after=SERVICES,
        ),
        stage(
            "Targets and plans",
            organisation.breakdowns(plan),
            annual_plan.annual_plans(plan),
            education.sessions(plan),
        ),
        stage("Members", map(members.join, everybody[size:])),
        stage("Conversations", conversations.reports(plan, by_branch)),
        stage(
            "Posts and calls",
            (wave.invitation() for wave in waves),
            (posts.appointment(plan, post) for post in other_posts),
            members.calls(plan, everybody),
            posts.mentorships(plan, own, held),
            posts.tasks(plan, by_branch),
            organisation.commitments(plan),
            organisation.agreements(plan),
        ),
        stage(
            "Activities and doors",
            voice.consultations(plan, everybody),
            voice.policy_inputs(plan, own),
            voice.nominations(plan, own),
            conversations.areas(plan),
            activities.series(plan, own),
            activities.conferences(plan),
            (activities.planning(plan, activity, own) for activity in calendar),
            after=("campaign",),
        ),
        stage(
            "Activities and doors",
            activities.reports(plan, calendar, by_branch),
            activities.guests(plan, calendar),
            voice.leaders(plan, first_posts, activities.next_open(plan, calendar)),
        ),
        stage("Courses", education.offers(plan, everybody, held), after=("training",)),
        stage("Courses", education.completions(plan, everybody), education.own_sessions(plan, own)),
        stage(
            "The panel",
            (wave.answers() for wave in waves),
            replies.application(plan, own),
            replies.petition(plan),
            voice.harassment(plan, held),
            voice.visibility(plan, held),
        ),
        stage("Departures", members.departures(plan, everybody)),
        stage("Mailings", voice.mailings(plan, activities.next_open(plan, calendar))),
        stage("Counting", organisation.reports(plan), after=("training", "membership", "metrics")),
    ]
