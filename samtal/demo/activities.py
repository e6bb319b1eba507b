"""The branches' activities, from planning to attendance, and the party's yearly conference."""

from collections.abc import Iterator
from datetime import date, datetime, time, timedelta
from itertools import cycle
from math import sqrt
from random import Random
from typing import NamedTuple

from infra.localisation import clock
from infra.programme.tree import ROOT
from samtal.demo import annual_plan, people
from samtal.demo.conversations import canvass_day, earlier_canvass_day
from samtal.demo.members import Member
from samtal.demo.plan import Branch, Plan, index_of_nearest, is_holiday
from samtal.demo.profiles import FEATURED
from samtal.demo.story_events import Count, Request, StoryEvent


class Subject(NamedTuple):
    """A kind of demo activity, and how many members and guests attend it in the demo branch."""

    kind: str
    title: str
    place: str
    members: int
    guests: int
    hour: int = 18


class Activity(NamedTuple):
    id: str
    branch: Branch
    day: date
    subject: Subject


DECISION_MEETING = "decision_meeting"
DOORS = Subject("door_knocking", "Dörrknackning", "Samling på torget", 8, 1, hour=11)
DOOR_EVENING = DOORS._replace(members=10, hour=18)
CIRCLE = Subject("study_circle", "Studiecirkel: skolan", "Föreningslokalen", 7, 0)
COFFEE = Subject("social", "Fika för nya medlemmar", "Föreningslokalen", 8, 3)
EVENINGS = (
    Subject("theme_meeting", "Öppet möte om skolan", "Folkets hus", 14, 16),
    COFFEE,
    Subject("union_meeting", "Facklig kväll om arbetsmiljö", "Sjukhuset", 8, 7),
    Subject("language_evening", "Språkkafé", "Biblioteket", 4, 14),
    Subject("theme_meeting", "Samtal om vården", "Kulturhuset", 12, 20),
    Subject("study_circle", "Studiecirkel: vår kommun", "Föreningslokalen", 7, 2),
    Subject("maths_help", "Mattehjälp", "Biblioteket", 3, 9),
    Subject("theme_meeting", "Trygg i centrum?", "Kulturhuset", 11, 18),
    Subject(DECISION_MEETING, "Medlemsmöte", "Folkets hus", 20, 0),
)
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
MONDAY = 0
TUESDAY = 1
WEDNESDAY = 2
THURSDAY = 3
SATURDAY = 5
WEEK = timedelta(days=7)
SERIES_COUNT = 6
PLANNED_AHEAD = timedelta(days=56)
TO_REPORT = 2
"""How many of the demo branch's latest activities are left for visitors to report attendance."""

EVALUATION = {"worked": "Många nya ansikten kom till tals.", "improve": "Bjud in tidigare."}
WISHES = ("come", "come", "join", "come")
"""Whether each guest who signs up on the public page wants only to come, or to join the party."""


def yearly_counts(plan: Plan, year: int) -> dict[Branch, int]:
    """Return each branch's number of activities. Most have none in the demo's first year."""
    reporting = [
        reporting_branch
        for reporting_branch in plan.branches
        if year > plan.years[0] or reporting_branch.code in FEATURED
    ]
    return {branch: usual_count(plan, branch, year) for branch in reporting}


def usual_count(plan: Plan, branch: Branch, year: int) -> int:
    """Return how many activities a branch holds in `year`, given its size and profile."""
    growth = branch.profile.growth * min(2, year - plan.years[0])
    usual = branch.profile.activities * sqrt(branch.size / 50)
    luck = plan.luck(branch.code, "activities", year) / 100
    return max(0, round(usual * luck**2) + growth)


def generate(plan: Plan) -> list[Activity]:
    """Return the activities until the end of next year, sorted by day."""
    activities = []
    years = (*plan.years, plan.today.year + 1)
    for year in years:
        for day, branch, number in plan.schedule(yearly_counts(plan, year), year, _activity_weight):
            subject = EVENINGS[(number * 2 // 3 + int(branch.is_demo)) % len(EVENINGS)]
            weekday = TUESDAY
            if branch.profile.knocks_doors and number % 3 == 1:
                subject = DOORS
                weekday = SATURDAY
            activity_id = plan.id("meeting", branch.code, year, number)
            activities.append(Activity(activity_id, branch, _next(weekday, day), subject))
    # Only an activity that is over can be reported, so these are held by the day before the run.
    for branch, day in plan.recent_days(plan.day(-1)).items():
        days = [activity.day if activity.branch is branch else date.max for activity in activities]
        index = index_of_nearest(days, day)
        activities[index] = activities[index]._replace(day=day, subject=COFFEE._replace(hour=14))
    # The party always has an activity to show on 2 January.
    activities += [
        Activity(plan.id("new year", year), plan.branches[1], date(year, 1, 1), COFFEE)
        for year in years
    ]
    # The visits in the demo branch's areas were made on these evenings.
    evenings = (earlier_canvass_day(plan), canvass_day(plan))
    activities += [
        Activity(plan.id("canvass", day), plan.demo, day, DOOR_EVENING) for day in evenings
    ]
    # A branch with a programme officer always has something in its calendar.
    for number, branch in enumerate(plan.branches[1:]):
        if "programme_officer" in branch.profile.roles:
            day = _next(THURSDAY, plan.day(12 + number % 12))
            activities.append(Activity(plan.id("meeting", branch.code), branch, day, EVENINGS[-1]))
    return sorted(_stagger(activities), key=lambda activity: activity.day)


def _stagger(activities: list[Activity]) -> list[Activity]:
    """Start an activity earlier in the day if a later one in the list has its branch and hour."""
    slots: dict[tuple[str, date, int], Activity] = {}
    for activity in reversed(activities):
        hour = activity.subject.hour
        while (slot := (activity.branch.code, activity.day, hour)) in slots:
            hour -= 2
        slots[slot] = activity._replace(subject=activity.subject._replace(hour=hour))
    return list(reversed(slots.values()))


def _activity_weight(day: date) -> float:
    """Return a day's relative number of activities, which is zero in July and over Christmas."""
    return float(day.month != 7 and (1, 7) <= (day.month, day.day) <= (12, 12))


def _next(weekday: int, day: date) -> date:
    """Return the first `weekday` from `day` on that is not a holiday."""
    day += timedelta(days=(weekday - day.weekday()) % 7)
    return _next(weekday, day + WEEK) if is_holiday(day) else day


def planning(plan: Plan, activity: Activity, members: list[Member]) -> StoryEvent:
    """Return the requests that create an activity, with sign-ups if it is in the demo branch."""
    planned_on = activity.day - PLANNED_AHEAD
    steps = [Request("campaign", "/activities", _body(plan, activity))]
    if activity.branch.is_demo and activity.day > plan.today:
        steps += _signups(plan, activity, members, max(planned_on, plan.started_on))
    return StoryEvent(planned_on, steps)


def _body(plan: Plan, activity: Activity) -> dict[str, object]:
    day = activity.day
    subject = activity.subject
    starts_at = datetime.combine(day, time(subject.hour), clock.TIME_ZONE)
    return {
        "id": activity.id,
        "unit": activity.branch.code,
        "kind": subject.kind,
        "title": subject.title,
        "description": DESCRIPTIONS.get(subject.kind),
        "mode": "physical",
        "place": subject.place,
        "starts_at": starts_at.isoformat(),
        "ends_at": (starts_at + timedelta(hours=2)).isoformat(),
        **annual_plan.links(plan, subject.kind, day),
    }


def _signups(plan: Plan, activity: Activity, members: list[Member], on: date) -> list[Request]:
    """Return the members' sign-ups. An activity that is further in the future has fewer."""
    usual = activity.subject.members * (1 - 0.8 * (activity.day - on) / PLANNED_AHEAD)
    staying = [member for member in members if not member.left_on]
    path = f"/activities/{activity.id}/signups"
    return [
        Request(
            "campaign",
            path,
            {"id": plan.id("sign-up", activity.id, member_id), "member_id": member_id},
        )
        for member_id in _draw_members(plan.random("sign-ups", activity.id), staying, on, usual)
    ]


def _draw_members(rng: Random, members: list[Member], day: date, usual: float) -> list[str]:
    """Return the ids of about `usual` members. Active and new members come most often."""
    current = [member for member in members if member.is_member_on(day)]
    weights = [12 if m.is_active or (day - m.joined_on).days < 120 else 1 for m in current]
    drawn = rng.choices(current, weights, k=max(2, round(usual * rng.uniform(0.8, 1.4))))
    return sorted({member.id for member in drawn})


def series(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Plan a weekly series that avoids the holidays. The first meeting has a waiting list."""
    days = (_next(weekday, plan.day(14)) for weekday in (THURSDAY, WEDNESDAY, MONDAY))
    day = next(d for d in days if not any(is_holiday(d + n * WEEK) for n in range(SERIES_COUNT)))
    activity = Activity(plan.id("series"), plan.demo, day, CIRCLE)
    signups = _signups(plan, activity, members, plan.started_on)
    body = _body(plan, activity) | {"mode": "hybrid", "link": "https://mote.example.org/skolan"}
    body |= {"entry_id": None, "capacity": max(1, len(signups) - 1), "every": "week"}
    body["count"] = SERIES_COUNT
    yield StoryEvent(plan.started_on, [Request("campaign", "/activities/series", body), *signups])


def next_open(plan: Plan, activities: list[Activity]) -> list[Activity]:
    """Return the demo branch's coming activities that draw guests, as of the demo's first run."""
    last_day = plan.started_on + PLANNED_AHEAD
    coming = [m for m in activities if m.branch.is_demo and plan.started_on < m.day <= last_day]
    return [activity for activity in coming if activity.subject.guests > DOORS.guests]


def guests(plan: Plan, activities: list[Activity]) -> Iterator[StoryEvent]:
    """Yield the sign-ups of guests on the demo branch's public page."""
    chosen = cycle(next_open(plan, activities)[:2])
    for phone, wish, activity in zip(people.MOBILE_NUMBERS, WISHES, chosen, strict=False):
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
    """Yield attendance reports. The demo branch always lags TO_REPORT activities behind."""
    own = [activity for activity in activities if activity.branch.is_demo]
    delayed = {first.id: later.day for first, later in zip(own, own[TO_REPORT:], strict=False)}
    for activity in activities:
        _, branch, day, subject = activity
        if day >= plan.today:
            break
        rng = plan.random("report", activity.id)
        path = f"/activities/{activity.id}"
        size = 1 if branch.is_demo else 0.6
        present = _draw_members(rng, members[branch], day, subject.members * size)
        guests = round(subject.guests * size * rng.uniform(0.5, 1.5))
        steps = [
            Request("campaign", f"{path}/attendance", {"member_ids": present, "guests": guests})
        ]
        if branch.is_demo and rng.random() < 0.15:
            evaluation = {"grade": rng.randint(3, 5), **EVALUATION}
            steps.append(Request("campaign", f"{path}/evaluation", evaluation))
        changes = {"local_activities": 1, "participants": len(present), "guests": guests}
        changes["planning.open_activity"] = 1
        if subject.kind == "union_meeting":
            changes["union.activity"] = 1
        counts = [Count(name, day, branch.path, change) for name, change in changes.items()]
        reported_on = delayed.get(activity.id, day) + timedelta(days=1)
        yield StoryEvent(reported_on, steps, [] if subject.kind == DECISION_MEETING else counts)


def conferences(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the yearly conference. The districts and the branches with a chair attend."""
    paths = [branch.path for branch in plan.branches if branch.profile.has_chair]
    paths += [(district, ROOT) for district in plan.districts]
    for year in plan.years:
        day = _next(SATURDAY, date(year, 11, 10))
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
        counts = [Count(name, day, (ROOT,)) for name in ("local_activities", "planning.conference")]
        for name in ("conference_attendance", "planning.attend_conference"):
            counts += [Count(name, day, path) for path in paths]
        yield StoryEvent(day + timedelta(days=1), steps, counts)
