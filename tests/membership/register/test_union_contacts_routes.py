"""A union leader sees the contact details of the members who agreed, and of nobody else."""

from typing import Any

from tests.membership.factories.members import Row
from tests.membership.register.lists.test_profiles_routes import read, readings, send
from tests.membership.requests import post_member
from tests.support.process import Running


def choose(membership: Running, member: Row, role: str = "chair", **changes: Any) -> int:
    path, body = f"/members/{member['id']}/union-contact", {"agreed": changes.pop("agreed", True)}
    return send(membership, role, path, body, "PUT", **changes).status_code


def listed(membership: Running, unit: str = "1280") -> dict[str, Row]:
    page = send(membership, "union_leader", "/union-contacts", unit=unit).json()
    assert page["total"] == len(page["items"])
    return {each["member_id"]: each for each in page["items"]}


def test_union_leader_can_withdraw_a_consent_but_not_give_one(membership: Running) -> None:
    member = post_member(membership, email="facket@example.se")
    assert choose(membership, member, "union_leader") == 403
    assert member["id"] not in listed(membership)

    assert choose(membership, member) == 200
    assert listed(membership)[member["id"]]["email"] == "facket@example.se"
    assert readings(membership, member) == [("union_leader", "list")]

    assert choose(membership, member, "union_leader", agreed=False) == 200
    assert member["id"] not in listed(membership)


def test_protected_member_is_hidden_outside_own_unit(membership: Running) -> None:
    member = post_member(membership, protected=True)
    assert choose(membership, member) == 200

    assert member["id"] in listed(membership)
    assert member["id"] not in listed(membership, "SE")
    assert choose(membership, member, agreed=False, unit="SE") == 403


def test_consent_ends_with_the_membership(membership: Running) -> None:
    member = post_member(membership)
    path = f"/members/{member['id']}"
    assert choose(membership, member) == 200

    leaving = {"left_on": "2025-01-02", "reason": "own_request"}
    assert send(membership, "registrar", f"{path}/leave", leaving, "POST").ok
    assert member["id"] not in listed(membership)
    assert choose(membership, member) == 409

    joining = {"unit": "1280", "joined_on": "2025-02-02", "source": "union"}
    assert send(membership, "registrar", f"{path}/rejoin", joining, "POST").ok
    assert read(membership, "registrar", path)["status"] == "member"
    assert member["id"] not in listed(membership)
