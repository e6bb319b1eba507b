"""Tests that a member's protected identity is visible only to the member's own unit."""

import pytest

from infra import clock
from tests.membership.client import Client
from tests.membership.factories.members import Row

PERSON = {"name": "Vera Hemligsson", "phone": "+46701740627", "email": "vera@example.org"}
UNION = {"organisation": "Kommunal", "official": False, "consent_at": "2026-01-01T10:00:00Z"}


@pytest.fixture(scope="module")
def vera(membership: Client) -> Row:
    """A new member with a protected identity and a fee due."""
    today = str(clock.today())
    body = {"unit": "1280", "source": "digital", "joined_on": today, "paid_until": today}
    status, member = membership.post(
        "/members",
        {**body, **PERSON, "interests": ["skola"], "union": UNION, "protected": True},
    )
    assert status == 201
    return member


@pytest.mark.parametrize(
    "path",
    [
        "/call-list?list=newcomers&limit=500",
        "/call-list?list=fees&limit=500",
        "/members/search",
    ],
)
def test_lists_and_search_hide_protected_member_from_other_units(
    membership: Client, vera: Row, path: str
) -> None:
    body = {"name": "Hemligsson"} if path == "/members/search" else None

    seen = {
        unit: vera["id"]
        in membership.with_purpose(path, body, token=membership.token(unit=unit)).text
        for unit in ("SE", "1280")
    }

    assert seen == {"SE": False, "1280": True}


def test_only_home_unit_can_read_protected_personal_data(membership: Client, vera: Row) -> None:
    path = f"/members/{vera['id']}"

    assert (
        "personal" not in membership.with_purpose(path, token=membership.token(unit="skane")).json()
    )
    own = membership.with_purpose(path, token=membership.token(unit="1280")).json()["personal"]
    assert (own["name"], own["protected"]) == (PERSON["name"], True)
    assert (
        membership.with_purpose(f"{path}/export", token=membership.token(unit="skane")).status_code
        == 403
    )


def test_other_units_cannot_remove_protection(membership: Client, vera: Row) -> None:
    path = f"{membership.url('membership')}/members/{vera['id']}"
    headers = {"Authorization": f"Bearer {membership.token()}"}

    answer = membership.http.patch(path, json={"protected": False}, headers=headers, timeout=90)

    assert answer.status_code == 403
    assert "own unit" in answer.json()["detail"]


def test_protected_member_is_not_revealed_by_filter(membership: Client, vera: Row) -> None:
    by_union = "/members?union=Kommunal&limit=500"
    seen = {
        unit: vera["id"]
        in membership.with_purpose(by_union, token=membership.token(unit=unit)).text
        for unit in ("SE", "1280")
    }
    assert seen == {"SE": False, "1280": True}
    assert (
        membership.with_purpose(f"/members/{vera['id']}", token=membership.token(unit="SE")).json()[
            "interests"
        ]
        == []
    )


def test_other_units_cannot_move_or_merge_protected_member(membership: Client, vera: Row) -> None:
    other = {"unit": "1281", "source": "digital", "joined_on": "2024-05-06", "name": "Bo Ny"}
    other_id = membership.with_purpose(
        "/members", {**other, "phone": "+46701740628"}, token=membership.token(unit="SE")
    ).json()["id"]
    path, day = f"/members/{vera['id']}", str(clock.today())
    for action, body in (
        ("transfer", {"unit": "1281", "on": day}),
        ("correct", {"unit": "1281"}),
        ("merge", {"into": other_id}),
    ):
        assert (
            membership.with_purpose(
                f"{path}/{action}", body, token=membership.token(unit="SE")
            ).status_code
            == 403
        ), action


def test_protected_member_cannot_be_moved_by_leaving_and_rejoining(membership: Client) -> None:
    club = {"code": "1280-skydd", "name": "Skydd", "kind": "association", "parent": "1280"}
    assert membership.post("/units", club)[0] == 201
    path = f"/members/{membership.post_member(unit=club['code'], protected=True)['id']}"
    day = str(clock.today())
    assert membership.with_purpose(
        f"{path}/leave", {"left_on": day, "reason": "unpaid"}, token=membership.token(unit="1280")
    ).ok
    rejoin = {"unit": "1280", "joined_on": day, "source": "digital"}

    assert (
        membership.with_purpose(
            f"{path}/rejoin", rejoin, token=membership.token(unit="1280")
        ).status_code
        == 403
    )
    assert (
        "personal" not in membership.with_purpose(path, token=membership.token(unit="1280")).json()
    )
    assert membership.with_purpose(
        f"{path}/rejoin", {**rejoin, "unit": club["code"]}, token=membership.token(unit="1280")
    ).ok


def test_filters_do_not_reveal_interests_of_protected_member(membership: Client, vera: Row) -> None:
    for query in ("interest=skola", "mapped=true"):
        path = f"/members?{query}&limit=500"
        seen = {
            unit: vera["id"]
            in membership.with_purpose(path, token=membership.token(unit=unit)).text
            for unit in ("SE", "1280")
        }
        assert seen == {"SE": False, "1280": True}, query
    assert (
        vera["id"]
        in membership.with_purpose("/members?limit=500", token=membership.token(unit="SE")).text
    )


def test_interests_of_protected_member_are_hidden_in_write_responses(membership: Client) -> None:
    member = membership.post_member(protected=True, interests=["skola"], recruited_by="m-7")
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
        shown = membership.send(method, path + action, body).json()
        assert (shown["interests"], shown["recruited_by"]) == ([], None), action
    assert membership.with_purpose(path, token=membership.token(unit="1280")).json()[
        "interests"
    ] == ["skola"]


def test_only_own_unit_records_calls_to_protected_member(membership: Client) -> None:
    path = f"/members/{membership.post_member(protected=True)['id']}/calls"
    body = {"called_on": str(clock.today()), "answer": "reached"}

    for unit in ("skane", "SE"):
        assert (
            membership.with_purpose(path, body, token=membership.token(unit=unit)).status_code
            == 403
        )
    call = membership.with_purpose(path, body, token=membership.token(unit="1280")).json()
    void = f"/member-calls/{call['id']}/void"
    assert (
        membership.with_purpose(void, {}, token=membership.token(unit="skane")).status_code == 403
    )
    assert membership.with_purpose(void, {}, token=membership.token(unit="1280")).json()["voided"]


def test_other_units_cannot_undo_merge_into_protected_member(membership: Client) -> None:
    duplicate, member = membership.post_member(), membership.post_member(protected=True)
    path = f"/members/{duplicate['id']}/merge"
    assert membership.with_purpose(
        path, {"into": member["id"]}, token=membership.token(unit="1280")
    ).ok

    assert (
        membership.with_purpose(
            f"{path}/void", {}, token=membership.token(unit="skane")
        ).status_code
        == 403
    )
    assert membership.with_purpose(f"{path}/void", {}, token=membership.token(unit="1280")).ok
