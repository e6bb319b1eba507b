"""Generates demo activities for the other branches, and the party's yearly conference."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import date
from random import Random

from infra.organisation.tree import ROOT
from samtal.demo import wheel
from samtal.demo.calendar import spread
from samtal.demo.facts import Count, Fact, Request
from samtal.demo.members import Member
from samtal.demo.plan import Plan

DECISION_MEETING = "decision_meeting"
KIND_WEIGHTS = {
    "theme_meeting": 24,
    "door_knocking": 20,
    "study_circle": 16,
    "seminar": 12,
    "language_evening": 10,
    "social": 10,
    "maths_help": 8,
    DECISION_MEETING: 8,
}
ACTIVITIES_PER_YEAR = 1_900
YEARLY_GROWTH = 1.12
FROM_WHEEL_SHARE = 0.6
MAX_MEMBERS = 4
CONFERENCE_DAY = (11, 14)
CONFERENCE_ATTENDANCE_SHARE = 0.86


def generate(plan: Plan, members: Iterable[Member]) -> Iterator[Fact]:
    by_branch: dict[str, list[Member]] = defaultdict(list)
    for member in members:
        by_branch[member.branch.code].append(member)
    entries = list(wheel.entries(plan))
    for day, count in _daily_counts(plan):
        rng = plan.random(day, "activities")
        kinds = rng.choices(list(KIND_WEIGHTS), list(KIND_WEIGHTS.values()), k=count)
        branches = plan.draw_others(rng, count)
        for number, (branch, kind) in enumerate(zip(branches, kinds, strict=True)):
            activity_id = plan.id("activity", day, number)
            present = _draw_present(rng, by_branch[branch.code], day)
            guests = 0 if kind == DECISION_MEETING else rng.randint(3, 40)
            title = wheel.TEMPLATES[kind][0] if kind in wheel.TEMPLATES else kind
            body = _body(activity_id, branch.code, kind, title, day)
            body["entry_id"] = _draw_entry(rng, entries, kind, day)
            attendance = {"members": present, "guests": guests}
            steps = [
                Request("campaign", "/activities", body),
                Request("campaign", f"/activities/{activity_id}/attendance", attendance),
            ]
            counts = [
                Count("local_activities", day, branch.path),
                Count("participants", day, branch.path, len(present)),
                Count("guests", day, branch.path, guests),
            ]
            yield Fact(day, steps, [] if kind == DECISION_MEETING else counts)


def conferences(plan: Plan) -> Iterator[Fact]:
    """Yield the party's conferences up to today, with the units that attended."""
    districts = [(district, ROOT) for district in plan.districts]
    paths = [*(branch.path for branch in plan.branches), *districts]
    for year in plan.years:
        day = date(year, *CONFERENCE_DAY)
        present = [
            path
            for path in paths
            if plan.random(path[0], day).random() < CONFERENCE_ATTENDANCE_SHARE
        ]
        if day > plan.today or not present:
            continue
        conference_id = plan.id("conference", year)
        body = _body(conference_id, ROOT, "conference", f"Verksamhetskonferens {year}", day)
        attendance = {"units": [path[0] for path in present]}
        steps = [
            Request("campaign", "/activities", body),
            Request("campaign", f"/conferences/{conference_id}/attendance", attendance),
        ]
        counts = [Count("conference_attendance", day, path) for path in present]
        yield Fact(day, steps, [Count("local_activities", day, (ROOT,)), *counts])


def _daily_counts(plan: Plan) -> Iterator[tuple[date, int]]:
    for year in plan.years:
        growth = YEARLY_GROWTH ** (year - plan.first_year)
        counts = spread(plan.scaled(round(ACTIVITIES_PER_YEAR * growth)), year)
        for day in plan.days(year):
            yield day, counts[day]


def _draw_present(rng: Random, members: list[Member], day: date) -> list[str]:
    """Return the ids of a few random members who belonged to the branch on `day`."""
    # Members who join or leave later must not change the random selection.
    joined = [member for member in members if member.joined_on <= day]
    drawn = rng.choices(joined, k=rng.randint(0, MAX_MEMBERS)) if joined else []
    return sorted({each.id for each in drawn if (each.moved_on or each.left_on or date.max) > day})


def _draw_entry(rng: Random, entries: list[wheel.Entry], kind: str, day: date) -> str | None:
    return wheel.find_entry(entries, kind, day) if rng.random() < FROM_WHEEL_SHARE else None


def _body(activity_id: str, unit: str, kind: str, title: str, day: date) -> dict[str, object]:
    return {
        "id": activity_id,
        "unit": unit,
        "kind": kind,
        "title": title.replace("_", " ").capitalize(),
        "mode": "physical",
        "starts_at": f"{day}T16:00:00Z",
        "ends_at": f"{day}T18:00:00Z",
    }
