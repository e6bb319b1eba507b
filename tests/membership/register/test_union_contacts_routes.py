"""A union leader sees the contact details of the members who agreed, and of nobody else."""

from typing import Any

from tests.membership.client import PURPOSE, Client, token_of_role
from tests.membership.factories.members import Row


def choose(membership: Client, member: Row, role: str = "chair", **changes: Any) -> int:
    path = f"/members/{member['id']}/union-contact"
    body = {"agreed": changes.pop("agreed", True)}
    return membership.send("PUT", path, body, token_of_role(role, **changes), PURPOSE).status_code


def listed(membership: Client, unit: str = "1280") -> dict[str, Row]:
    page = membership.with_purpose(
        "/union-contacts", token=token_of_role("union_leader", unit)
    ).json()
    assert page["total"] == len(page["items"])
    return {contact["member_id"]: contact for contact in page["items"]}


def test_union_leader_can_withdraw_a_consent_but_not_give_one(membership: Client) -> None:
    member = membership.post_member(email="facket@example.se")
    assert choose(membership, member, "union_leader") == 403
    assert member["id"] not in listed(membership)

    assert choose(membership, member) == 200
    assert listed(membership)[member["id"]]["email"] == "facket@example.se"
    assert membership.readers(member["id"]) == [("union_leader", "list")]

    assert choose(membership, member, "union_leader", agreed=False) == 200
    assert member["id"] not in listed(membership)


def test_consent_ends_with_the_membership(membership: Client) -> None:
    member = membership.post_member()
    path = f"/members/{member['id']}"
    assert choose(membership, member) == 200

    leaving = {"left_on": "2025-01-02", "reason": "own_request"}
    assert membership.send("POST", f"{path}/leave", leaving, token_of_role("registrar"), PURPOSE).ok
    assert member["id"] not in listed(membership)
    assert choose(membership, member) == 409

    joining = {"unit": "1280", "joined_on": "2025-02-02", "source": "union"}
    assert membership.send(
        "POST", f"{path}/rejoin", joining, token_of_role("registrar"), PURPOSE
    ).ok
    assert membership.get(path, token_of_role("registrar"), PURPOSE)["status"] == "member"
    assert member["id"] not in listed(membership)
