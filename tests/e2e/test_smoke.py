"""One pass through real RabbitMQ and PostgreSQL, with one process per service."""

from collections import Counter
from uuid import uuid4

from infra.localisation import clock
from tests.conftest import System
from tests.e2e.retries import post_twice
from tests.support.branches import unused_branch

BRANCH = unused_branch()


def counters(system: System) -> Counter[str]:
    system.settle()
    counts: Counter[str] = Counter()
    # An offer counts in the year of its deadline.
    for year in (clock.today().year, clock.today().year + 1):
        board = system.call("GET", "metrics", f"/goals?unit={BRANCH}&year={year}").json()
        goals = {goal["key"]: goal for goal in board["goals"]}
        counts.update(
            recruited=goals["members_recruited"]["value"],
            conversations=goals["conversations"]["value"],
            offered=goals["member_education_offered"]["split"].get("met", 0),
        )
    return counts


def test_writes_to_three_services_are_counted_exactly_once(real: System) -> None:
    before = counters(real)
    today = str(clock.today())
    member = {"unit": BRANCH, "joined_on": today, "source": "digital", "name": "Kim Öst"}
    member_id = post_twice(real, "membership", "/members", member)
    report = {"unit": BRANCH, "arena": "door", "held_on": today, "count": 3}
    post_twice(real, "campaign", "/conversations", report)
    course = {"kind": "member_education", "title": "Grundkurs", "always_open": True}
    offer = {"session_id": post_twice(real, "training", "/courses", course), "offered_on": today}
    real.settle()
    offers = {"offers": [{"id": str(uuid4()), "member_id": member_id, **offer}]}
    for _ in range(2):
        assert real.call("POST", "training", "/offers", offers).ok

    assert counters(real) == before + Counter(recruited=1, conversations=3, offered=1)
