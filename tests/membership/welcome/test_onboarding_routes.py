"""End-to-end tests that training events update a new member's onboarding journey."""

from uuid import uuid4

from infra.localisation import clock
from tests.conftest import System
from tests.support.course_sessions import plan_session


def test_training_offer_appears_in_journey(system: System) -> None:
    today = clock.today().isoformat()
    member = str(uuid4())
    joining = {"unit": "2480", "joined_on": today, "source": "digital", "name": "Åsa Öberg"}
    session_id = plan_session(system, "2480", "digital_introduction")
    offer = {"member_id": member, "session_id": session_id, "offered_on": today}
    joined = system.call("POST", "membership", "/members", {"id": member, **joining})
    system.settle()
    offered = system.call("POST", "training", "/offers", {"offers": [offer]})

    journey = system.call("GET", "membership", f"/members/{member}/journey?wait=true").json()

    assert joined.status_code == 201
    assert offered.status_code == 200
    assert journey["introduction"]["offered_on"] == today
    assert journey["introduction"]["due_on"] == clock.add_months(clock.today(), 1).isoformat()
    due = clock.add_months(clock.today(), 6).isoformat()
    assert journey["education"] == {"due_on": due, "offered_on": None, "completed_on": None}
