"""Tests that lists include contact details only when the caller states a purpose."""

from datetime import timedelta
from typing import Any

import pytest

from infra.localisation import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row

PERSON = {"name": "Tyra Provsson", "phone": "+46701740625", "email": "tyra@example.org"}


def get_items(membership: Client, path: str, *, purpose: str | None) -> list[Row]:
    unit = "0180" if path == "/prospects" else "1280"
    items: list[Row] = membership.get(path, membership.token(unit=unit), purpose)["items"]
    return items


@pytest.fixture(scope="module")
def tyra(membership: Client) -> Row:
    """A new member with a lapsed fee and a role. She is also a prospect in another unit."""
    today = str(clock.today())
    body: dict[str, Any] = {"unit": "1280", "source": "digital", **PERSON}
    consent = {"unit": "0180", "consent_at": f"{today}T00:00:00Z"}
    assert membership.post("/prospects", {**body, **consent})[0] == 201
    days = dict.fromkeys(("joined_on", "paid_until"), str(clock.today() - timedelta(days=1)))
    _, member = membership.post("/members", {**body, **days})
    role = {"member_id": member["id"], "unit": "1280", "role": "mentor", "started_on": today}
    assert membership.post("/roles", role)[0] == 201
    return member


def test_contact_details_are_omitted_for_member_who_moved_away(membership: Client) -> None:
    today = str(clock.today())
    person = {"name": "Ulla Provsson", "phone": "+46701740626", "email": "ulla@example.org"}
    body = {"unit": "1280", "source": "digital", "joined_on": "2024-05-06", **person}
    _, member = membership.post("/members", body)
    role = {"member_id": member["id"], "unit": "1280", "role": "mentor", "started_on": today}
    assert membership.post("/roles", role)[0] == 201
    moving = {"unit": "0180", "on": today}
    assert membership.post(f"/members/{member['id']}/transfer", moving)[0] == 200

    rows = get_items(membership, "/roles?limit=500", purpose="Välkomstsamtal")
    (row,) = [held_role for held_role in rows if held_role["member_id"] == member["id"]]
    assert "contact" not in row


@pytest.mark.parametrize("path", ["/call-list?list=all", "/roles", "/prospects"])
def test_contact_details_are_listed_only_when_purpose_is_given(
    membership: Client, tyra: Row, path: str
) -> None:
    with_purpose = get_items(membership, path, purpose="Välkomstsamtal")
    without = get_items(membership, path, purpose=None)
    assert PERSON in [listed_person.get("contact") for listed_person in with_purpose]
    assert ["contact" in listed_person for listed_person in without] == [False] * len(with_purpose)
