"""The demo's courses and course sessions. `course_offers.py` offers them to the members."""

from collections.abc import Iterator
from datetime import date, datetime, time, timedelta

from infra.localisation import clock
from infra.localisation.clock import add_months
from infra.programme.tree import ROOT
from samtal.demo.members import Member
from samtal.demo.plan import Plan
from samtal.demo.story_events import Request, StoryEvent
from services.training.courses.catalogue import first_course_id

INTRODUCTION = "digital_introduction"
EDUCATION = "member_education"
LEADERS = "leader_education"
SPEAKING = "argument_training"
COURSES = {
    SPEAKING: ("Våga ta samtalet", "Öva på att lyssna och svara, vid dörren och på jobbet."),
}
OWN_SESSIONS = (
    (EDUCATION, 12, 6, 8),
    (EDUCATION, 33, 16, 3),
    (SPEAKING, 20, 12, 5),
    (SPEAKING, -1, 12, 5),
)
"""The demo branch's course sessions: (kind, days after the demo was set up, seats, enrolments)."""


def catalogue(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the courses that the demo adds to those of the programme."""
    steps = []
    for kind, (title, description) in COURSES.items():
        course = {"id": _course_id(plan, kind), "title": title, "description": description}
        steps.append(Request("training", "/courses", {**course, "kind": kind}))
    yield StoryEvent(plan.started_on, steps)


def _course_id(plan: Plan, kind: str) -> str:
    """Return the id of the course of this kind, which is either demo data or preinstalled."""
    return plan.id("course", kind) if kind in COURSES else str(first_course_id(kind))


def sessions(plan: Plan) -> Iterator[StoryEvent]:
    """Yield the party's remote course sessions, which are held once a quarter."""
    for planned_on in _quarters(plan):
        day = next_session_day(planned_on)
        for kind in (EDUCATION, LEADERS):
            ids = {"id": plan.id("session", kind, day), "course_id": _course_id(plan, kind)}
            body = {**ids, "unit": ROOT, "starts_on": day, "mode": "remote"}
            yield StoryEvent(planned_on, [Request("training", "/sessions", body)])


def leader_session_reports(plan: Plan) -> Iterator[StoryEvent]:
    """Report that nobody completed the leaders' sessions, so that they do not wait for results."""
    for day in map(next_session_day, _quarters(plan)):
        path = f"/sessions/{plan.id('session', LEADERS, day)}/nobody-completed"
        yield StoryEvent(day, [Request("training", path, {"nobody_completed": True})])


def _quarters(plan: Plan) -> list[date]:
    return [add_months(plan.first_day, months) for months in range(0, 12 * len(plan.years), 3)]


def next_session_day(day: date) -> date:
    """Return the 20th of the next quarter's first month, such as 20 April for 3 February."""
    first_month_of_quarter = day.month - (day.month - 1) % 3
    return add_months(date(day.year, first_month_of_quarter, 20), 3)


def own_sessions(plan: Plan, members: list[Member]) -> Iterator[StoryEvent]:
    """Yield the demo branch's course sessions, including a full one and a past one.

    Only long-standing members enrol, so the statistics on training for new members are unchanged.
    """
    not_enrolled = [member.id for member in members if not member.is_recruit and not member.left_on]
    for kind, offset, capacity, enrolled in OWN_SESSIONS:
        starts_at = datetime.combine(plan.day_avoiding_holidays(offset), time(18), clock.TIME_ZONE)
        session_id = plan.id("own session", offset)
        body = {
            "id": session_id,
            "course_id": _course_id(plan, kind),
            "unit": plan.demo.code,
            "starts_at": clock.rfc3339(starts_at),
            "ends_at": clock.rfc3339(starts_at + timedelta(hours=3)),
            "mode": "physical",
            "address": "Folkets hus",
            "capacity": capacity,
        }
        enrolments = {"member_ids": [not_enrolled.pop() for _ in range(enrolled)]}
        steps = [
            Request("training", "/sessions", body),
            Request("training", f"/sessions/{session_id}/enrolments", enrolments),
        ]
        yield StoryEvent(plan.started_on, steps)
