"""What each post reads of a person, and changes to a prospect."""

from typing import Any
from uuid import uuid4

import pytest
import requests

from services.access.posts.scopes import scopes_of
from tests.membership.factories.members import Row
from tests.membership.joining.prospects.test_routes import post_prospect
from tests.membership.requests import post, post_member, token_of
from tests.support.process import Running

WHY = "Personens sida"


def send(
    membership: Running,
    role: str,
    path: str,
    body: Row | None = None,
    method: str = "GET",
    unit: str = "1280",
) -> requests.Response:
    token = token_of(role, unit, scopes_of([role]))
    headers = {"Authorization": f"Bearer {token}", "X-Purpose": WHY}
    url = membership.url("membership") + path
    return requests.request(method, url, json=body, headers=headers, timeout=90)


def read(membership: Running, role: str, path: str) -> Any:
    response = send(membership, role, path)
    assert response.ok, response.text
    return response.json()


def change(membership: Running, prospect: Row, **changes: Any) -> requests.Response:
    return send(membership, "welcome_officer", f"/prospects/{prospect['id']}", changes, "PATCH")


def readings(membership: Running, member: Row) -> list[tuple[str, str]]:
    log = read(membership, "registrar", f"/members/{member['id']}/access-log")["items"]
    return [(each["who"], each["what"]) for each in log if each["what"] != "access_log"]


@pytest.mark.parametrize(
    ("role", "shown"),
    [
        ("study_organiser", set()),
        ("welcome_officer", {"example.se", "exclusion", "2025-12-31"}),
        ("registrar", {"example.se", "exclusion", "2025-12-31", "Provgatan"}),
    ],
)
def test_member_profile_follows_scopes_and_is_logged_once(
    membership: Running, role: str, shown: set[str]
) -> None:
    details = {"email": f"{role}@example.se", "street": "Provgatan 12", "paid_until": "2025-12-31"}
    member = post_member(membership, **details)
    leaving = {"left_on": "2025-01-02", "reason": "exclusion"}
    assert post(membership, f"/members/{member['id']}/leave", leaving)[0] == 200

    response = send(membership, role, f"/members/{member['id']}/profile")

    assert response.json()["name"] == "Åsa Öberg"
    values = {"example.se", "exclusion", "2025-12-31", "Provgatan"}
    assert {value for value in values if value in response.text} == shown
    assert readings(membership, member) == [(role, "read")]


@pytest.mark.parametrize(("role", "sees"), [("study_organiser", False), ("welcome_officer", True)])
def test_older_routes_show_no_more_than_the_profile(
    membership: Running, role: str, sees: bool
) -> None:
    leaver = post_member(membership, left_on="2025-01-02", reason="exclusion")
    called, _ = (post_member(membership, paid_until="2025-12-31") for _ in range(2))
    call = {"called_on": "2026-01-02", "answer": "wants_to_leave"}
    assert post(membership, f"/members/{called['id']}/calls", call)[0] == 201
    token = token_of(role, "1280", scopes_of([role]))

    for path, secret in (
        ("/members", "exclusion"),
        (f"/members/{leaver['id']}", "exclusion"),
        ("/call-list?list=leaving", "wants_to_leave"),
        ("/call-list?list=fees", "do_not_call"),
    ):
        assert (secret in membership.call("GET", "membership", path, None, token).text) == sees


def test_protected_identity_has_a_profile_only_in_own_unit(membership: Running) -> None:
    mentee, mentor = post_member(membership), post_member(membership, name="Dold Persson")
    term = {"unit": "1280", "started_on": "2025-01-02"}
    role = {**term, "member_id": mentor["id"], "role": "mentor"}
    assert post(membership, "/assignments", role)[0] == 201
    pair = {**term, "mentor_id": mentor["id"], "mentee_id": mentee["id"]}
    assert post(membership, "/mentorships", pair)[0] == 201
    assert send(
        membership, "registrar", f"/members/{mentor['id']}", {"protected": True}, "PATCH"
    ).ok
    of_mentor, of_mentee = (f"/members/{each['id']}/profile" for each in (mentor, mentee))

    assert read(membership, "union_leader", of_mentor)["assignments"][0]["role"] == "mentor"
    assert read(membership, "union_leader", of_mentee)["mentor"]["name"] == "Dold Persson"
    assert send(membership, "chair", of_mentor, unit="skane").status_code == 403
    assert send(membership, "chair", of_mentee, unit="skane").json()["mentor"] is None


def test_prospect_profile_has_contact_details_only_with_scope(membership: Running) -> None:
    prospect = post_prospect(membership, name="Nora Nyfiken", email="nora@example.se")
    path = f"/prospects/{prospect['id']}/profile"
    profile = read(membership, "programme_officer", path)
    assert (profile["name"], profile["to_call"]) == ("Nora Nyfiken", None)
    contact = read(membership, "welcome_officer", path)["to_call"]["contact"]
    assert contact["email"] == "nora@example.se"


def test_joined_prospect_leads_to_visible_member_and_is_frozen(membership: Running) -> None:
    prospect = post_prospect(membership, name="Vera Värvad")
    member = post_member(membership, prospect_id=prospect["id"], protected=True)
    path = f"/prospects/{prospect['id']}/profile"
    assert read(membership, "chair", path)["member_id"] == member["id"]
    assert send(membership, "chair", path, unit="skane").json()["member_id"] is None
    assert change(membership, prospect, name="Vera Igen").status_code == 409


@pytest.mark.parametrize("first", [{"phone": "+46701740641"}, {"interests": ["skola"]}])
def test_stale_change_to_prospect_overwrites_nothing(membership: Running, first: Row) -> None:
    prospect = post_prospect(membership, name="Nora Nyfiken")
    path = f"/prospects/{prospect['id']}/profile"
    revision = read(membership, "welcome_officer", path)["revision"]
    saved = change(membership, prospect, revision=revision, **first).json()

    second = change(membership, prospect, revision=revision, phone=None, interests=[])

    assert (second.status_code, second.json()["stale"]) == (409, True)
    assert read(membership, "welcome_officer", path)["revision"] == saved["revision"] != revision


def test_search_finds_prospect_only_by_changed_details(membership: Running) -> None:
    old = {"name": "Felskriven", "email": "fel@example.se", "phone": "+46701740642"}
    new = {"name": "Rättad", "email": "Ratt@example.se", "phone": "+46701740643"}
    prospect = post_prospect(membership, **old)
    assert change(membership, prospect, **new).ok
    for details, expected in ((old, []), (new, [prospect["id"]])):
        for name, value in details.items():
            hits = send(membership, "welcome_officer", "/call-list/search", {name: value}, "POST")
            assert [each["id"] for each in hits.json()["items"]] == expected, name


def test_giving_prospect_a_members_address_is_logged(membership: Running) -> None:
    email = f"{uuid4().hex}@example.se"
    member = post_member(membership, email=email)
    assert change(membership, post_prospect(membership), email=email).ok
    assert readings(membership, member) == [("welcome_officer", "duplicate")]
