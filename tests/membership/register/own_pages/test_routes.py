"""What members do themselves: details, tasks and leaving."""

from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import uuid4

from infra.localisation import clock
from infra.programme.current import PROGRAMME
from services.membership.member_details.formats import MAX_WORDS
from tests.membership.client import Client
from tests.membership.factories.members import Row

BRANCH = "2481"
DISTRICT = "vasterbotten"
OTHER_BRANCH = "2482"


class Own:
    """A member who has signed in with a code."""

    def __init__(self, membership: Client, **details: Any) -> None:
        self.membership = membership
        self.member = membership.post_member(**{"unit": BRANCH, **details})
        self.token = membership.sign_in(self.member)

    def call(self, method: str, path: str, body: object = None) -> tuple[int, Row]:
        response = self.membership.send(method, f"/me{path}", body, token=self.token)
        return response.status_code, response.json()

    def take(self, task_id: str) -> tuple[int, Row]:
        return self.call("POST", "/tasks", {"task_id": task_id})

    def open_ids(self) -> list[str]:
        return [task["id"] for task in self.call("GET", "/tasks")[1]["open"]]


def add_task(membership: Client, unit: str = BRANCH, **fields: Any) -> str:
    return str(membership.post("/tasks", {"unit": unit, "title": "Fika", **fields})[1]["id"])


def test_member_changes_own_details_but_not_name(membership: Client) -> None:
    own = Own(membership, city="Umeå")
    status, me = own.call("PATCH", "", {"phone": "070-174 06 11", "interests": ["vård"]})

    assert status == 200
    assert me["phone"] == "+46701740611"
    assert me["city"] == "Umeå"
    assert own.call("GET", "")[1] == me
    assert me["interests"] == ["vård"]
    for name, value in {"name": "Eva", "email": "e@example.se"}.items():
        status, problem = own.call("PATCH", "", {"city": "Lund", name: value})
        assert status == 422
        assert list(problem["errors"]) == [name]


def test_own_postcode_must_be_possible_unless_it_is_abroad(membership: Client) -> None:
    own = Own(membership)

    _, problem = own.call("PATCH", "", {"postal_code": "12"})

    assert list(problem["errors"]) == ["postal_code"]
    assert own.call("PATCH", "", {"postal_code": "90325"})[0] == 200
    assert own.call("PATCH", "", {"postal_code": "101", "country": "IS"})[0] == 200


def test_old_page_keeps_an_interest_that_was_added_since(membership: Client) -> None:
    own = Own(membership, interests=["vård"])
    own.call("PATCH", "", {"interests": ["vård", "skola"]})

    _, me = own.call("PATCH", "", {"interests": [], "earlier_interests": ["vård"]})

    assert me["interests"] == ["skola"]
    assert own.call("PATCH", "", {"earlier_interests": []})[0] == 422


def test_old_page_cannot_overfill_the_interests(membership: Client) -> None:
    *stored, extra = list(PROGRAMME.topics)[: MAX_WORDS + 1]
    own = Own(membership, interests=stored)

    status, problem = own.call("PATCH", "", {"interests": [extra], "earlier_interests": []})

    assert status == 422
    assert list(problem["errors"]) == ["interests"]


def test_own_change_reveals_no_namesake_in_another_unit(membership: Client) -> None:
    name = f"Namne {uuid4().hex[:6]}"
    phone = "070-174 06 12"
    membership.post_member(unit=OTHER_BRANCH, name=name, phone=phone)
    assert Own(membership, name=name).call("PATCH", "", {"phone": phone})[0] == 200


def test_member_takes_only_tasks_of_own_units(membership: Client) -> None:
    local = add_task(membership)
    other = add_task(membership, OTHER_BRANCH)
    above = add_task(membership, DISTRICT, interests=["vård"])
    own = Own(membership, interests=["vård"])

    assert [task_id for task_id in own.open_ids() if task_id in (local, other, above)] == [
        above,
        local,
    ]
    assert [own.take(task_id)[0] for task_id in (other, above, local)] == [404, 200, 200]


def test_task_goes_to_one_member_until_handed_back(membership: Client) -> None:
    task = add_task(membership)
    members = [Own(membership), Own(membership)]
    with ThreadPoolExecutor() as pool:
        statuses = list(pool.map(lambda member: member.take(task)[0], members))
    assert sorted(statuses) == [200, 409]
    winner, loser = (members[statuses.index(status)] for status in (200, 409))
    (held,) = winner.take(task)[1]["held"]

    assert loser.call("POST", f"/tasks/{held['id']}/end", {})[0] == 404
    assert winner.call("POST", f"/tasks/{held['id']}/end", {})[1]["held"] == []
    assert membership.get(f"/roles?unit={BRANCH}&member_id={winner.member['id']}")["items"] == []
    assert loser.take(task)[0] == 200


def test_member_ends_no_role_as_a_task(membership: Client) -> None:
    own = Own(membership)
    body = {"member_id": own.member["id"], "unit": BRANCH, "started_on": "2024-06-01"}
    mentor = membership.post("/roles", {**body, "role": "mentor"})[1]
    task = membership.post("/roles", {**body, "role": "local", "title": "Kassa"})[1]

    assert own.call("POST", f"/tasks/{mentor['id']}/end", {})[0] == 404
    assert own.call("POST", f"/tasks/{task['id']}/end", {})[0] == 200
    listed = membership.get(f"/roles?unit={BRANCH}&member_id={own.member['id']}")["items"]
    assert {held_role["role"]: held_role["ended_on"] for held_role in listed} == {
        "mentor": None,
        "local": str(clock.today()),
    }


def test_willingness_reaches_the_officers_list(membership: Client) -> None:
    own = Own(membership)
    assert own.call("GET", "/willingness")[1] == {"tasks": False, "offices": False}
    own.call("PATCH", "/willingness", {"tasks": True, "offices": True})
    own.call("PATCH", "/willingness", {"tasks": False})

    path = f"/willing-members?unit={BRANCH}&member_id={own.member['id']}"
    assert [
        (willing_member["tasks"], willing_member["offices"])
        for willing_member in membership.get(path)["items"]
    ] == [(False, True)]


def test_visibility_keeps_the_choices_that_are_not_sent(membership: Client) -> None:
    own = Own(membership)
    own.call("PATCH", "/visibility", {"shows_phone": True})
    own.call("PATCH", "/visibility", {"shows_name": False})

    shown = own.call("GET", "/visibility")[1]
    assert shown == {"shows_name": False, "shows_phone": True, "shows_email": False}


def test_leaver_can_do_nothing_more(membership: Client) -> None:
    own = Own(membership)
    task = add_task(membership)
    status, departure = own.call("POST", "/leave", {})
    assert status == 200
    assert departure == {"left_on": str(clock.today())}

    member = membership.get(f"/members/{own.member['id']}", token=membership.token(unit=BRANCH))
    assert member["status"] == "left"
    assert member["reason"] == "own_request"
    assert {own.take(task)[0], own.call("PATCH", "", {"city": "Lund"})[0]} == {403}


def test_second_leave_on_one_day_is_not_silently_ignored(membership: Client) -> None:
    own = Own(membership)
    own.call("POST", "/leave", {})
    body = {"unit": BRANCH, "joined_on": str(clock.today()), "source": "digital"}
    assert membership.post(f"/members/{own.member['id']}/rejoin", body)[0] in (200, 201)
    assert own.call("POST", "/leave", {})[0] == 409


def test_departure_for_another_reason_is_not_taken_for_the_members_own(membership: Client) -> None:
    own = Own(membership)
    departure = {"left_on": str(clock.today()), "reason": "unpaid"}
    assert membership.post(f"/members/{own.member['id']}/leave", departure)[0] == 200

    assert own.call("POST", "/leave", {})[1].get("type") == "membership_ended"


def test_role_holder_cannot_leave_with_a_code(membership: Client) -> None:
    own = Own(membership)
    body = {"member_id": own.member["id"], "unit": BRANCH, "started_on": "2024-06-01"}
    assert membership.post("/roles", {**body, "role": "study_organiser"})[0] == 201

    status, problem = own.call("POST", "/leave", {})
    assert status == 403
    assert "holds a role" in problem["detail"]
