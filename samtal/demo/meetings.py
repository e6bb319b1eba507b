"""Generates the tried branch's meetings: held ones, some to report, and coming ones."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from itertools import cycle
from random import Random
from typing import NamedTuple

from infra import clock
from samtal.client import Client
from samtal.demo import people, wheel
from samtal.demo.activities import DECISION_MEETING
from samtal.demo.facts import Count, Fact, Request
from samtal.demo.members import Member
from samtal.demo.plan import Plan


class Subject(NamedTuple):
    """What a meeting is about, with its usual numbers of members and guests."""

    kind: str
    title: str
    place: str
    members: int
    guests: int


EVENINGS = (
    Subject("theme_meeting", "Öppet möte om skolan", "Folkets hus", 14, 16),
    Subject("language_evening", "Språkkafé", "Biblioteket", 4, 14),
    Subject("social", "Fika för nya medlemmar", "Föreningslokalen", 8, 3),
    Subject("study_circle", "Studiecirkel: vår kommun", "Föreningslokalen", 7, 2),
    Subject(DECISION_MEETING, "Medlemsmöte", "Folkets hus", 20, 0),
    Subject("theme_meeting", "Samtal om vården", "Kulturhuset", 12, 20),
    Subject("maths_help", "Mattehjälp", "Biblioteket", 3, 9),
    Subject("union_meeting", "Facklig kväll om arbetsmiljö", "Sjukhuset, Hässleholm", 8, 7),
    Subject("theme_meeting", "Trygg i centrum?", "Kulturhuset", 11, 18),
)
DOORS = Subject("door_knocking", "Dörrknackning", "Samling på torget", 7, 1)
CIRCLE = Subject("study_circle", "Studiecirkel: skolan", "Föreningslokalen", 12, 0)
WEEKLY = {1: time(18), 5: time(11)}
"""The start of Tuesdays' evenings, and of Saturdays' door knocking."""

THURSDAY = 3
WEEKS_BETWEEN_DOORS = 3
DURATION = timedelta(hours=2)
PLANNED_AHEAD = timedelta(days=50)
TO_REPORT = 2
"""A meeting is reported when this many later ones have been held, so some always wait."""

CANCELLED_SHARE = 0.04
EVALUATED_SHARE = 0.2
EVALUATION = {"worked": "Många nya ansikten kom till tals.", "improve": "Bjud in tidigare."}
NEW_FOR = timedelta(days=120)
WISHES = ("come", "come", "join", "come", "come", "come")
GUESTS = len(WISHES)
"""How many people sign up on the public page. They get the first mobile numbers."""


class Meeting(NamedTuple):
    id: str
    day: date
    subject: Subject


@dataclass(frozen=True, slots=True)
class Planning(Request):
    """Plans a meeting and then sends more requests, unless a visitor has changed the meeting.

    The requests in `before` are sent only before the meeting's day.
    """

    day: date = date.min
    before: Sequence[Request] = ()
    then: Sequence[Request] = ()

    def __call__(self, client: Client) -> None:
        stored = client.post(self.service, self.path, self.body)
        if (stored["status"], stored["held_on"]) == ("planned", str(self.day)):
            for request in (*(self.before if clock.today() < self.day else ()), *self.then):
                request(client)


def generate(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    own = [member for member in members if member.branch.is_tried]
    meetings = list(_calendar(plan))
    guests = _guests(plan)
    yield _series(plan, own)
    later_days = [*(each.day for each in meetings), *[date.max] * TO_REPORT][TO_REPORT:]
    for meeting, later_day in zip(meetings, later_days, strict=True):
        body = _body(plan, meeting)
        planned_on = max(meeting.day - PLANNED_AHEAD, plan.imported_on)
        if later_day >= plan.imported_on:
            visitors = guests.get(meeting.id, [])
            before = [*_signups(plan, meeting, own, planned_on), *visitors]
            step = Planning("campaign", "/activities", body, day=meeting.day, before=before)
            counts = [Count("prospects", planned_on, plan.tried.path, len(visitors))]
            yield Fact(planned_on, [step], counts)
        if later_day < plan.today:
            then, counts = _report(plan, meeting, own)
            step = Planning("campaign", "/activities", body, day=meeting.day, then=then)
            yield Fact(later_day + timedelta(days=1), [step], counts)


def _series(plan: Plan, own: list[Member]) -> Fact:
    """Plan ten Thursdays that people can also join online. The first has a waiting list."""
    day = plan.imported_on + timedelta(days=14 + (THURSDAY - plan.imported_on.weekday()) % 7)
    starts_at, series_id = datetime.combine(day, time(19), clock.STOCKHOLM), plan.id("series")
    signups = list(_signups(plan, Meeting(series_id, day, CIRCLE), own, plan.imported_on))
    body = {
        "id": series_id,
        "unit": plan.tried.code,
        "kind": CIRCLE.kind,
        "template_id": plan.id("template", CIRCLE.kind),
        "title": CIRCLE.title,
        "mode": "hybrid",
        "place": CIRCLE.place,
        "link": "https://mote.example.org/skolan",
        "starts_at": starts_at.isoformat(),
        "ends_at": (starts_at + DURATION).isoformat(),
        "limit": max(1, len(signups) - 1),
        "every": "week",
        "count": 10,
    }
    step = Planning("campaign", "/activities/series", body, day=day, before=signups)
    return Fact(plan.imported_on, [step])


def _calendar(plan: Plan) -> Iterator[Meeting]:
    """Yield the meetings that are planned by today. The branch rests in July and at Christmas."""
    first, evenings = date(plan.first_year, 1, 1), cycle(EVENINGS)
    for number in range((plan.today + PLANNED_AHEAD - first).days + 1):
        day, week = first + timedelta(days=number), number // 7
        rests = day.month == 7 or not (1, 7) <= (day.month, day.day) <= (12, 19)
        if rests or day.weekday() not in WEEKLY or week % round(1 / plan.tried_size):
            continue
        if day.weekday() == min(WEEKLY):
            # The first year is quieter, so that the branch's activity grows.
            if day.year > plan.first_year or week % 3:
                yield Meeting(plan.id("meeting", day), day, next(evenings))
        elif week % WEEKS_BETWEEN_DOORS == 0:
            yield Meeting(plan.id("meeting", day), day, DOORS)


def _body(plan: Plan, meeting: Meeting) -> dict[str, object]:
    day, subject = meeting.day, meeting.subject
    starts_at = datetime.combine(day, WEEKLY[day.weekday()], clock.STOCKHOLM)
    has_template = subject.kind in wheel.TEMPLATES
    return {
        "id": meeting.id,
        "unit": plan.tried.code,
        "kind": subject.kind,
        "title": subject.title,
        "mode": "physical",
        "place": subject.place,
        "starts_at": starts_at.isoformat(),
        "ends_at": (starts_at + DURATION).isoformat(),
        "entry_id": wheel.find_entry(wheel.entries(plan), subject.kind, day),
        "template_id": plan.id("template", subject.kind) if has_template else None,
    }


def _report(plan: Plan, meeting: Meeting, own: list[Member]) -> tuple[list[Request], list[Count]]:
    day, subject, path = meeting.day, meeting.subject, f"/activities/{meeting.id}"
    rng = plan.random(day, "report")
    if rng.random() < CANCELLED_SHARE:
        return [Request("campaign", f"{path}/cancel", {"reason": "too_few"})], []
    present = _draw_members(rng, own, day, subject.members * plan.tried_size)
    guests = round(subject.guests * rng.uniform(0.5, 1.5))
    requests = [Request("campaign", f"{path}/attendance", {"members": present, "guests": guests})]
    if rng.random() < EVALUATED_SHARE:
        evaluation = {"grade": rng.randint(3, 5), **EVALUATION}
        requests.append(Request("campaign", f"{path}/evaluation", evaluation))
    changes = {"local_activities": 1, "participants": len(present), "guests": guests}
    if subject.kind == "union_meeting":
        changes["union_meetings"] = 1
    counts = [Count(name, day, plan.tried.path, change) for name, change in changes.items()]
    return requests, [] if subject.kind == DECISION_MEETING else counts


def _signups(plan: Plan, meeting: Meeting, own: list[Member], on: date) -> Iterator[Request]:
    """Yield the members' sign-ups. A meeting that is further away has fewer."""
    nearness = 1 - 0.8 * (meeting.day - on) / PLANNED_AHEAD
    usual = meeting.subject.members * plan.tried_size * nearness
    for member_id in _draw_members(plan.random(meeting.day, "sign-ups"), own, on, usual):
        body = {"id": plan.id("sign-up", meeting.id, member_id), "member_id": member_id}
        yield Request("campaign", f"/activities/{meeting.id}/signups", body)


def next_open(plan: Plan) -> list[Meeting]:
    """Return the meetings for guests that were coming on the day of the first run."""
    last_day = plan.imported_on + PLANNED_AHEAD
    coming = [each for each in _calendar(plan) if plan.imported_on < each.day <= last_day]
    return [each for each in coming if each.subject.guests > DOORS.guests]


def _guests(plan: Plan) -> dict[str, list[Request]]:
    """Return the sign-ups from the public page to the first open meetings, by meeting id."""
    chosen = next_open(plan)[:2]
    wishes = WISHES[: round(GUESTS * plan.tried_size)]
    guests: dict[str, list[Request]] = {}
    for phone, wish, meeting in zip(people.MOBILE_NUMBERS, wishes, cycle(chosen), strict=False):
        body = {
            "id": plan.id("guest", phone),
            "key": plan.id("guest's key", phone),
            "unit": plan.tried.code,
            "wish": wish,
            "name": people.draw_name(plan.random(phone)),
            "phone": phone,
            "consent": True,
            "activity_id": meeting.id,
        }
        guests.setdefault(meeting.id, []).append(Request("membership", "/interest", body))
    return guests


def _draw_members(rng: Random, own: list[Member], day: date, usual: float) -> list[str]:
    """Return the ids of about `usual` members. Core members and new members come most often."""
    # Members who join or leave later must not change the random selection.
    there = [each for each in own if each.is_member_on(day) and each.branch_on(day).is_tried]
    weights = [40 if m.core else 10 if day - m.joined_on < NEW_FOR else 1 for m in there]
    drawn = rng.choices(there, weights, k=round(usual * rng.uniform(0.8, 1.4)))
    return sorted({each.id for each in drawn})
