"""The requests that create the branches' activities and the yearly conference, and report on them.

`activity_calendar` has invented the activities. `planning` creates each one eight weeks ahead, and
`reports` records its attendance afterwards.

A Count predicts what the services will count, so that `check.py` can compare the two. For example,
`Count("guests", day, branch.path, 3)` expects three more guests on that day, in the branch and in
each unit above it. A name with a dot, such as `planning.open_activity`, is a fulfilled commitment.

The "demo branch" is the one that visitors sign in to. `plan.started_on` is the day of the demo's
first run, and `plan.day(14)` is two weeks after it.
"""

from collections.abc import Iterator
from datetime import date, datetime, time, timedelta
from itertools import cycle
from random import Random

from infra.localisation import clock
from infra.programme.tree import ROOT
from samtal.demo import annual_plan, people
from samtal.demo.activity_calendar import (
    DECISION_MEETING,
    DURATION_HOURS,
    MONDAY,
    SATURDAY,
    THURSDAY,
    WEDNESDAY,
    WEEK,
    Activity,
    Template,
    next_weekday,
)
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Plan, is_holiday
from samtal.demo.story_events import Count, Request, StoryEvent

CIRCLE = Template("study_circle", "Studiecirkel: skolan", "Föreningslokalen", 7, 0)
DESCRIPTIONS = {
    "theme_meeting": "Vi börjar med fika, och pratar sedan i små grupper. Det vi kommer fram till "
    "blir förslag till styrelsen. Du behöver inte vara medlem.",
    "door_knocking": "Vi går två och två, och frågar vad folk vill förändra. Är du ny får du gå "
    "med någon som har gjort det förut.",
    "study_circle": "Vi läser en kort text till varje träff, och pratar om vad den betyder här.",
    "social": "Träffa andra som är nya, och fråga om allt. Vi bjuder på kaffe.",
    "union_meeting": "Ett skyddsombud berättar om dina rättigheter, och svarar på frågor.",
    "language_evening": "Öva svenska över en kopp kaffe. Alla nivåer är välkomna.",
    "maths_help": "Ta med läxan, så löser vi den tillsammans. Det kostar ingenting.",
}
SERIES_COUNT = 6
PLANNED_AHEAD = timedelta(days=56)
NEW_MEMBER_DAYS = 120
LATE_SIGNUP_SHARE = 0.8
"""The share of an activity's sign-ups that come evenly over the weeks after it was planned."""
TO_REPORT = 2
"""How many of the demo branch's latest activities are left for visitors to report attendance."""

EVALUATION = {"worked": "Många nya ansikten kom till tals.", "improve": "Bjud in tidigare."}
WISHES = ("come", "come", "join", "come")
"""Whether each guest who signs up on the public page wants only to come, or to join the party."""


def planning(plan: Plan, activity: Activity, members: list[Member]) -> StoryEvent:
    """Return the requests that create an activity, with sign-ups if it is in the demo branch."""
    planned_on = activity.day - PLANNED_AHEAD
    steps = [Request("campaign", "/activities", _body(plan, activity))]
    if activity.branch.is_demo and activity.day > plan.today:
        steps += _signups(plan, activity, members, max(planned_on, plan.started_on))
    return StoryEvent(planned_on, steps)


def _body(plan: Plan, activity: Activity) -> dict[str, object]:
    day = activity.day
    template = activity.template
    starts_at = datetime.combine(day, time(template.hour), clock.TIME_ZONE)
    return {
        "id": activity.id,
        "unit": activity.branch.code,
        "kind": template.kind,
        "title": template.title,
        "description": DESCRIPTIONS.get(template.kind),
        "mode": "physical",
        "place": template.place,
        "starts_at": starts_at.isoformat(),
        "ends_at": (starts_at + timedelta(hours=DURATION_HOURS)).isoformat(),
        **annual_plan.links(plan, template.kind, day),
    }


def _signups(plan: Plan, activity: Activity, members: list[Member], as_of: date) -> list[Request]:
    """Return the members' sign-ups so far: 20 % eight weeks ahead, 60 % four weeks ahead."""
    time_left = activity.day - as_of
    share_still_to_come = LATE_SIGNUP_SHARE * time_left / PLANNED_AHEAD
    usual = activity.template.members * (1 - share_still_to_come)
    staying = [member for member in members if not member.left_on]
    path = f"/activities/{activity.id}/signups"
    return [
        Request(
            "campaign",
            path,
            {"id": plan.id("sign-up", activity.id, member_id), "member_id": member_id},
        )
        for member_id in _draw_members(plan.random("sign-ups", activity.id), staying, as_of, usual)
    ]


def _draw_members(rng: Random, members: list[Member], day: date, usual: float) -> list[str]:
    """Return the ids of about `usual` members. Active and new members come most often."""
    current = [member for member in members if member.is_member_on(day)]
    weights = []
    for member in current:
        is_new = (day - member.joined_on).days < NEW_MEMBER_DAYS
        weights.append(12 if member.is_active or is_new else 1)
    drawn = rng.choices(current, weights, k=max(2, round(usual * rng.uniform(0.8, 1.4))))
    return sorted({member.id for member in drawn})


def series(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Plan a weekly series that avoids the holidays. The first meeting has a waiting list."""
    # Christmas Eve, Christmas Day and the two days of New Year fall on only two weekdays, so one
    # of three weekdays is always free of holidays.
    first_days = (next_weekday(weekday, plan.day(14)) for weekday in (THURSDAY, WEDNESDAY, MONDAY))
    day = next(first_day for first_day in first_days if not _series_meets_holiday(first_day))
    activity = Activity(plan.id("series"), plan.demo, day, CIRCLE)
    signups = _signups(plan, activity, members, plan.started_on)
    body = _body(plan, activity) | {
        "mode": "hybrid",
        "link": "https://mote.example.org/skolan",
        "entry_id": None,  # The series is not part of the annual plan.
        "capacity": max(1, len(signups) - 1),  # One seat too few.
        "every": "week",
        "count": SERIES_COUNT,
    }
    yield StoryEvent(plan.started_on, [Request("campaign", "/activities/series", body), *signups])


def _series_meets_holiday(first_day: date) -> bool:
    return any(is_holiday(first_day + week * WEEK) for week in range(SERIES_COUNT))


def coming_with_guests(plan: Plan, activities: list[Activity]) -> list[Activity]:
    """Return the demo branch's activities that draw several guests, and lie ahead at first run."""
    return [
        activity
        for activity in activities
        if activity.branch.is_demo
        and activity.template.guests > 1
        and plan.started_on < activity.day <= plan.started_on + PLANNED_AHEAD
    ]


def guests(plan: Plan, activities: list[Activity]) -> Iterator[StoryEvent]:
    """Yield the sign-ups of guests on the demo branch's public page, one for each of WISHES."""
    next_two = coming_with_guests(plan, activities)[:2]
    for phone, wish, activity in zip(people.MOBILE_NUMBERS, WISHES, cycle(next_two), strict=False):
        body = {
            "id": plan.id("guest", phone),
            "token": plan.id("guest's token", phone),
            "unit": plan.demo.code,
            "wish": wish,
            "name": people.draw_name(plan.random(phone)),
            "phone": phone,
            "consent": True,
            "activity_id": activity.id,
        }
        count = Count("prospects", plan.started_on, plan.demo.path)
        yield StoryEvent(plan.started_on, [Request("membership", "/interest", body)], [count])


def reports(
    plan: Plan, activities: list[Activity], members: dict[Branch, list[Member]]
) -> Iterator[StoryEvent]:
    """Yield an attendance report for each past activity, normally on the day after it.

    The demo branch reports an activity only after its next TO_REPORT activities. A visitor
    therefore always finds that many which still need a report.
    """
    in_demo = [activity for activity in activities if activity.branch.is_demo]
    delayed_until = {
        activity.id: later.day
        for activity, later in zip(in_demo, in_demo[TO_REPORT:], strict=False)
    }
    for activity in activities:
        if activity.day < plan.today:
            reported_on = delayed_until.get(activity.id, activity.day) + timedelta(days=1)
            yield _report(plan, activity, members[activity.branch], reported_on)


def _report(plan: Plan, activity: Activity, members: list[Member], reported_on: date) -> StoryEvent:
    """Invent an activity's attendance. The demo branch also evaluates some of its activities."""
    rng = plan.random("report", activity.id)
    template = activity.template
    turnout = 1 if activity.branch.is_demo else 0.6
    member_ids = _draw_members(rng, members, activity.day, template.members * turnout)
    guest_count = round(template.guests * turnout * rng.uniform(0.5, 1.5))
    path = f"/activities/{activity.id}"
    attendance = {"member_ids": member_ids, "guests": guest_count}
    steps = [Request("campaign", f"{path}/attendance", attendance)]
    if activity.branch.is_demo and rng.random() < 0.15:
        evaluation = {"grade": rng.randint(3, 5), **EVALUATION}
        steps.append(Request("campaign", f"{path}/evaluation", evaluation))
    return StoryEvent(reported_on, steps, _counts(activity, len(member_ids), guest_count))


def _counts(activity: Activity, member_count: int, guest_count: int) -> list[Count]:
    if activity.template.kind == DECISION_MEETING:
        return []
    changes = {
        "local_activities": 1,
        "participants": member_count,
        "guests": guest_count,
        "planning.open_activity": 1,
    }
    if activity.template.kind == "union_meeting":
        changes["union.activity"] = 1
    unit_path = activity.branch.path
    return [Count(name, activity.day, unit_path, change) for name, change in changes.items()]


def conferences(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the yearly conference. The districts and the branches with a chair attend."""
    paths = [branch.path for branch in plan.branches if branch.profile.has_chair]
    paths += [(district, ROOT) for district in plan.districts]
    for year in plan.years:
        day = next_weekday(SATURDAY, date(year, 11, 10))
        conference_id = plan.id("conference", year)
        body = {
            "id": conference_id,
            "unit": ROOT,
            "kind": "conference",
            "title": "Verksamhetskonferens",
            "mode": "physical",
            "starts_at": f"{day}T09:00:00Z",
            "ends_at": f"{day}T16:00:00Z",
        }
        attendance = {"units": [path[0] for path in paths]}
        steps = [
            Request("campaign", "/activities", body),
            Request("campaign", f"/conferences/{conference_id}/attendance", attendance),
        ]
        # The party holds the conference, and each unit that attends is counted too.
        counts = [Count(name, day, (ROOT,)) for name in ("local_activities", "planning.conference")]
        for name in ("conference_attendance", "planning.attend_conference"):
            counts += [Count(name, day, path) for path in paths]
        yield StoryEvent(day + timedelta(days=1), steps, counts)
