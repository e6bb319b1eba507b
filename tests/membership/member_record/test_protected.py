"""Tests that a member's protected identity is visible only to the member's own unit."""

from typing import Any

import pytest

from infra import clock
from tests.membership.factories.members import Row
from tests.membership.requests import post, post_member
from tests.support.process import TIMEOUT_SECONDS, Running

PERSON = {"name": "Vera Hemligsson", "phone": "+46701740627", "email": "vera@example.org"}
UNION = {"organisation": "Kommunal", "official": False, "consent_at": "2026-01-01T10:00:00Z"}


@pytest.fixture(scope="module")
def vera(membership: Running) -> Row:
    """A new member with a protected identity and a fee due."""
    today = str(clock.today())
    body = {"unit": "1280", "source": "digital", "joined_on": today, "paid_until": today}
    status, member = post(
        membership,
        "/members",
        {**body, **PERSON, "interests": ["skola"], "union": UNION, "protected": True},
    )
    assert status == 201
    return member


def send_from(membership: Running, unit: str, path: str, body: Any = None) -> Any:
    """Send a request with an X-Purpose header and a token for `unit`."""
    headers = {"Authorization": f"Bearer {membership.token(unit=unit)}", "X-Purpose": "Samtal"}
    return membership.http.request(
        "GET" if body is None else "POST",
        membership.url("membership") + path,
        json=body,
        headers=headers,
        timeout=TIMEOUT_SECONDS,
    )


@pytest.mark.parametrize(
    "path",
    [
        "/call-list?list=newcomers&limit=500",
        "/call-list?list=fees&limit=500",
        "/members/search",
    ],
)
def test_lists_and_search_hide_protected_member_from_other_units(
    membership: Running, vera: Row, path: str
) -> None:
    body = {"name": "Hemligsson"} if path == "/members/search" else None

    seen = {
        unit: vera["id"] in send_from(membership, unit, path, body).text for unit in ("SE", "1280")
    }

    assert seen == {"SE": False, "1280": True}


def test_only_home_unit_can_read_protected_personal_data(membership: Running, vera: Row) -> None:
    path = f"/members/{vera['id']}"

    assert "personal" not in send_from(membership, "skane", path).json()
    own = send_from(membership, "1280", path).json()["personal"]
    assert (own["name"], own["protected"]) == (PERSON["name"], True)
    assert send_from(membership, "skane", f"{path}/export").status_code == 403


def test_other_units_cannot_remove_protection(membership: Running, vera: Row) -> None:
    path = f"{membership.url('membership')}/members/{vera['id']}"
    headers = {"Authorization": f"Bearer {membership.token()}"}

    answer = membership.http.patch(path, json={"protected": False}, headers=headers, timeout=90)

    assert answer.status_code == 403
    assert "own unit" in answer.json()["detail"]


def test_protected_member_is_not_revealed_by_filter(membership: Running, vera: Row) -> None:
    by_union = "/members?union=Kommunal&limit=500"
    seen = {
        unit: vera["id"] in send_from(membership, unit, by_union).text for unit in ("SE", "1280")
    }
    assert seen == {"SE": False, "1280": True}
    assert send_from(membership, "SE", f"/members/{vera['id']}").json()["interests"] == []


def test_other_units_cannot_move_or_merge_protected_member(membership: Running, vera: Row) -> None:
    other = {"unit": "1281", "source": "digital", "joined_on": "2024-05-06", "name": "Bo Ny"}
    other_id = send_from(membership, "SE", "/members", {**other, "phone": "+46701740628"}).json()[
        "id"
    ]
    path, day = f"/members/{vera['id']}", str(clock.today())
    for action, body in (
        ("transfer", {"unit": "1281", "on": day}),
        ("correct", {"unit": "1281"}),
        ("merge", {"into": other_id}),
    ):
        assert send_from(membership, "SE", f"{path}/{action}", body).status_code == 403, action


def test_protected_member_cannot_be_moved_by_leaving_and_rejoining(membership: Running) -> None:
    club = {"code": "1280-skydd", "name": "Skydd", "kind": "association", "parent": "1280"}
    assert post(membership, "/units", club)[0] == 201
    path = f"/members/{post_member(membership, unit=club['code'], protected=True)['id']}"
    day = str(clock.today())
    assert send_from(membership, "1280", f"{path}/leave", {"left_on": day, "reason": "unpaid"}).ok
    rejoin = {"unit": "1280", "joined_on": day, "source": "digital"}

    assert send_from(membership, "1280", f"{path}/rejoin", rejoin).status_code == 403
    assert "personal" not in send_from(membership, "1280", path).json()
    assert send_from(membership, "1280", f"{path}/rejoin", {**rejoin, "unit": club["code"]}).ok


def test_filters_do_not_reveal_interests_of_protected_member(
    membership: Running, vera: Row
) -> None:
    for query in ("interest=skola", "mapped=true"):
        path = f"/members?{query}&limit=500"
        seen = {
            unit: vera["id"] in send_from(membership, unit, path).text for unit in ("SE", "1280")
        }
        assert seen == {"SE": False, "1280": True}, query
    assert vera["id"] in send_from(membership, "SE", "/members?limit=500").text


def test_interests_of_protected_member_are_hidden_in_write_responses(membership: Running) -> None:
    member = post_member(membership, protected=True, interests=["skola"], recruited_by="m-7")
    path, day = f"/members/{member['id']}", str(clock.today())
    for method, action, body in (
        ("PATCH", "", {"paid_until": day}),
        ("POST", "/correct", {"source": "union"}),
        ("POST", "/leave", {"left_on": "2025-01-02", "reason": "unpaid"}),
        ("POST", "/leave/void", {"left_on": "2025-01-02"}),
        ("POST", "/merge/void", {}),
        ("POST", "/leave", {"left_on": "2025-01-03", "reason": "unpaid"}),
        ("POST", "/rejoin", {"unit": "1280", "joined_on": day, "source": "digital"}),
    ):
        shown = membership.call(method, "membership", path + action, body).json()
        assert (shown["interests"], shown["recruited_by"]) == ([], None), action
    assert send_from(membership, "1280", path).json()["interests"] == ["skola"]


def test_only_own_unit_records_calls_to_protected_member(membership: Running) -> None:
    path = f"/members/{post_member(membership, protected=True)['id']}/calls"
    body = {"called_on": str(clock.today()), "answer": "reached"}

    for unit in ("skane", "SE"):
        assert send_from(membership, unit, path, body).status_code == 403
    void = f"/member-calls/{send_from(membership, '1280', path, body).json()['id']}/void"
    assert send_from(membership, "skane", void, {}).status_code == 403
    assert send_from(membership, "1280", void, {}).json()["voided"]


def test_other_units_cannot_undo_merge_into_protected_member(membership: Running) -> None:
    duplicate, member = post_member(membership), post_member(membership, protected=True)
    path = f"/members/{duplicate['id']}/merge"
    assert send_from(membership, "1280", path, {"into": member["id"]}).ok

    assert send_from(membership, "skane", f"{path}/void", {}).status_code == 403
    assert send_from(membership, "1280", f"{path}/void", {}).ok
