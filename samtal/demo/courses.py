"""Generates the party's monthly course sessions, and the tried branch's own."""

from collections.abc import Iterable, Iterator
from datetime import date, datetime, time, timedelta

from infra import clock
from infra.organisation.tree import ROOT
from samtal.demo.facts import Fact, Request
from samtal.demo.obligations import EDUCATION, LEADERS, Obligation, session_day, session_id
from samtal.demo.plan import Plan
from services.access.demo_roles.schemas import TRIED_BRANCH

SPEAKING = "argument_training"
COURSES = {
    EDUCATION: ("Medlemsutbildning", "Partiets idéer och historia, och hur du påverkar."),
    LEADERS: ("Ledarutbildning", "Att leda möten, fördela arbete och ta hand om nya."),
    SPEAKING: ("Våga ta samtalet", "Öva på att lyssna och svara, vid dörren och på jobbet."),
}
PLANNED_IN_BRANCHES = {EDUCATION: 8, SPEAKING: 4}
OWN_SESSIONS = (
    (EDUCATION, 12, 6, 8),
    (EDUCATION, 33, 16, 3),
    (SPEAKING, 20, 12, 5),
    (SPEAKING, -1, 12, 5),
)
"""The kind, the days after the first run, the seats and the number of members who enrol."""


def catalogue(plan: Plan) -> Iterator[Fact]:
    """Yield the courses, and how often each branch should hold them."""
    steps = []
    for kind, (title, description) in COURSES.items():
        course = {"id": plan.id("course", kind), "title": title, "description": description}
        steps.append(Request("training", "/courses", {**course, "kind": kind}))
    for kind, sessions in PLANNED_IN_BRANCHES.items():
        path = f"/study-plans/{plan.imported_on.year}/{ROOT}/courses/{plan.id('course', kind)}"
        steps.append(Request("training", path, {"sessions": sessions, "level": "branch"}, "PUT"))
    yield Fact(plan.imported_on, steps)


def monthly_sessions(plan: Plan) -> Iterator[Fact]:
    """Yield the party's remote sessions. Each is planned on the first day of the month before."""
    month = date(plan.first_year, 1, 1)
    while month <= plan.today:
        day = session_day(month)
        for kind in (EDUCATION, LEADERS):
            ids = {"id": session_id(plan, kind, day), "course_id": plan.id("course", kind)}
            body = {**ids, "unit": ROOT, "starts_on": day, "mode": "remote"}
            yield Fact(month, [Request("training", "/sessions", body)])
        month = clock.add_months(month, 1)


def own_sessions(plan: Plan, obligations: Iterable[Obligation]) -> Iterator[Fact]:
    """Yield the tried branch's sessions. The first has a waiting list, and the last is held.

    Only members who have had their offer enrol, so that the seats change no goal.
    """
    day = plan.imported_on
    offered = sorted(
        (each.offered_on, each.member.id)
        for each in obligations
        if each.kind == EDUCATION and each.offered_on and each.offered_on <= day
        if each.member.branch_on(day).is_tried and each.member.is_member_on(day)
        if each.member.joined_on < day and not each.member.imported
    )
    for kind, days_ahead, capacity, enrolled in OWN_SESSIONS:
        starts_at = datetime.combine(day + timedelta(days=days_ahead), time(18), clock.STOCKHOLM)
        ends_at = starts_at + timedelta(hours=3)
        own_id = plan.id("own session", days_ahead)
        ids = {"id": own_id, "course_id": plan.id("course", kind), "unit": TRIED_BRANCH}
        times = {"starts_at": clock.rfc3339(starts_at), "ends_at": clock.rfc3339(ends_at)}
        venue = {"mode": "physical", "address": "Folkets hus", "capacity": capacity}
        steps = [Request("training", "/sessions", {**ids, **times, **venue})]
        if members := [offered.pop()[1] for _ in offered[:enrolled]]:
            path = f"/sessions/{own_id}/enrolments"
            steps.append(Request("training", path, {"member_ids": members}))
        yield Fact(day, steps)
