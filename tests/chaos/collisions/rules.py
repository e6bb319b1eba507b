"""What must hold once all requests are answered and all events are handled."""

from collections.abc import Iterator

from infra.config import SERVICES
from tests.chaos import copies
from tests.chaos.copies import rows
from tests.chaos.stage import Stage

OPEN_ROLES = "FROM held_role r JOIN member m ON m.id = member_id WHERE ended_on IS NULL"
SEATS = """
    SELECT id, capacity, seated, waiting FROM (
        SELECT o.id, capacity, count(*) FILTER (WHERE s.{state} = '{seated}') AS seated,
            count(*) FILTER (WHERE s.{state} = 'waiting') AS waiting
        FROM {occasions} GROUP BY o.id
    ) counts WHERE seated > capacity OR (seated < capacity AND waiting > 0)"""
ENROLMENTS = "course_session o JOIN enrolment s ON session_id = o.id AND starts_on > current_date"
SIGNUPS = "activity o JOIN signup s ON activity_id = o.id AND o.status = 'planned'"
SIGNED_UP = f"SELECT member_id FROM {SIGNUPS} WHERE s.status != 'cancelled'"
LEADERS = "SELECT leader_id FROM activity WHERE status = 'planned' AND leader_id IS NOT NULL"

BREACHES = {
    "a former member holds a role": (
        "membership",
        f"SELECT r.id {OPEN_ROLES} AND status != 'member'",
    ),
    "a role is held outside the member's units": (
        "membership",
        f"SELECT r.id {OPEN_ROLES} AND NOT starts_with(m.unit, r.unit)",
    ),
    "a role is held twice": (
        "membership",
        f"SELECT m.id {OPEN_ROLES} GROUP BY m.id, r.unit, role HAVING count(*) > 1",
    ),
    "a member has no first role, or several": (
        "membership",
        "SELECT member_id FROM held_role WHERE NOT voided GROUP BY 1 HAVING sum(first::int) != 1",
    ),
    "a course is overbooked, or has a free seat and a queue": (
        "training",
        SEATS.format(occasions=ENROLMENTS, state="state", seated="enrolled"),
    ),
    "an activity is overbooked, or has a free seat and a queue": (
        "campaign",
        SEATS.format(occasions=SIGNUPS, state="status", seated="signed_up"),
    ),
    "a member is signed up twice": (
        "campaign",
        f"{SIGNED_UP} GROUP BY o.id, member_id HAVING count(*) > 1",
    ),
}
"""For each rule, a service and a query that must find nothing."""

ONLY_MEMBERS = {
    "training": f"SELECT member_id FROM {ENROLMENTS} WHERE state != 'withdrawn'",
    "campaign": f"{SIGNED_UP} UNION {LEADERS}",
}
"""The people who have a seat, wait for one or lead an activity. They must be current members."""

MERGES = {
    "campaign": "former_member",
    "mail": "merged_person",
    "metrics": "metrics_merged_member",
    "training": "training_merged_member",
}
DEPARTURES = {"campaign": "member_departure", "training": "training_member_departure"}
UNITS_IN_CAMPAIGN = """
    SELECT DISTINCT ON (member_id) member_id, unit FROM member_unit
    ORDER BY member_id, revision DESC, since DESC, event_id DESC"""


def mistakes(stage: Stage) -> Iterator[str]:
    """Describe each broken rule, each wrong copy or counter, and each failed event."""
    for rule, (service, query) in BREACHES.items():
        if found := rows(stage, service, query):
            yield f"{rule}: {sorted(found)}"
    for service in SERVICES:
        for error in rows(stage, service, "SELECT error FROM dead_letter"):
            yield f"{service} has a dead letter: {error}"
        yield from copies.compare(stage, service)
    yield from copies.wrong_counters(stage)
    yield from _compare_members(stage)


def _compare_members(stage: Stage) -> Iterator[str]:
    def members(status: str, columns: str = "id") -> set[str]:
        return rows(stage, "membership", f"SELECT {columns} FROM member WHERE status = '{status}'")

    current = members("member")
    left = members("left")
    merged = members("merged") - rows(stage, "membership", copies.ERASED_IN_REGISTER)
    for service, query in ONLY_MEMBERS.items():
        if wrong := rows(stage, service, query) - current:
            yield f"{service} counts on people who are not members: {sorted(wrong)}"
    for service, table in MERGES.items():
        copied = rows(stage, service, f"SELECT member_id FROM {table} WHERE into_id != member_id")
        if wrong := merged ^ (copied & (current | left | merged)):
            yield f"{service} and membership disagree about the merge of {sorted(wrong)}"
    for service, table in DEPARTURES.items():
        copied = rows(
            stage, service, f"SELECT member_id FROM {table} WHERE left_on > rejoined_after"
        )
        if wrong := left ^ (copied & (current | left)):
            yield f"{service} and membership disagree about the departure of {sorted(wrong)}"
    if wrong := members("member", "id, unit") - rows(stage, "campaign", UNITS_IN_CAMPAIGN):
        yield f"campaign has other units for {sorted(wrong)}"
