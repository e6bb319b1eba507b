"""What each role reads of a person, and changes to a prospect."""

from typing import Any
from uuid import uuid4

import pytest
import requests

from infra.localisation.clock import today
from services.access.roles.scopes import scopes_of
from tests.membership.client import PURPOSE, Client, token_of, token_of_role
from tests.membership.factories.members import Row
from tests.membership.joining.prospects.registration import post_prospect


def change(membership: Client, prospect: Row, **changes: Any) -> requests.Response:
    return membership.send(
        "PATCH", f"/prospects/{prospect['id']}", changes, token_of_role("welcome_officer"), PURPOSE
    )


@pytest.mark.parametrize(
    ("role", "shown"),
    [
        ("study_organiser", set()),
        ("welcome_officer", {"example.se", "exclusion", "2025-12-31"}),
        ("registrar", {"example.se", "exclusion", "2025-12-31", "Provgatan"}),
    ],
)
def test_member_profile_follows_scopes_and_is_logged_once(
    membership: Client, role: str, shown: set[str]
) -> None:
    details = {"email": f"{role}@example.se", "street": "Provgatan 12", "paid_until": "2025-12-31"}
    member = membership.post_member(**details)
    leaving = {"left_on": "2025-01-02", "reason": "exclusion"}
    assert membership.post(f"/members/{member['id']}/leave", leaving)[0] == 200

    response = membership.with_purpose(
        f"/members/{member['id']}/profile", token=token_of_role(role)
    )

    assert response.json()["name"] == "Åsa Öberg"
    values = {"example.se", "exclusion", "2025-12-31", "Provgatan"}
    assert {value for value in values if value in response.text} == shown
    assert membership.readers(member["id"]) == [(role, "read")]


@pytest.mark.parametrize(("role", "sees"), [("study_organiser", False), ("welcome_officer", True)])
def test_older_routes_show_no_more_than_the_profile(
    membership: Client, role: str, sees: bool
) -> None:
    leaver = membership.post_member(left_on="2025-01-02", reason="exclusion")
    called, _ = (membership.post_member(paid_until="2025-12-31") for _ in range(2))
    call = {"called_on": "2026-01-02", "answer": "wants_to_leave"}
    assert membership.post(f"/members/{called['id']}/call-notes", {"call": call})[0] == 200
    token = token_of(role, "1280", scopes_of([role]))

    for path, secret in (
        ("/members", "exclusion"),
        (f"/members/{leaver['id']}", "exclusion"),
        ("/call-list?list=leaving", "wants_to_leave"),
        ("/call-list?list=fees", "do_not_call"),
    ):
        assert (secret in membership.send("GET", path, None, token).text) == sees


def test_profile_shows_recorded_opt_out_only_with_contact_details(membership: Client) -> None:
    path = f"/members/{membership.post_member()['id']}"

    def shown_to(role: str) -> Any:
        return membership.get(f"{path}/profile", token_of_role(role), PURPOSE)["mail_opt_out_on"]

    assert membership.post(f"{path}/opt-out", {"calls": True})[0] == 200
    assert shown_to("welcome_officer") is None
    assert membership.post(f"{path}/opt-out", {"mail": True})[0] == 200
    assert shown_to("welcome_officer") == str(today())
    assert shown_to("study_organiser") is None


def test_profile_shows_roles_and_mentor(membership: Client) -> None:
    mentee = membership.post_member()
    mentor = membership.post_member(name="Moa Persson")
    period = {"unit": "1280", "started_on": "2025-01-02"}
    role = {**period, "member_id": mentor["id"], "role": "mentor"}
    assert membership.post("/roles", role)[0] == 201
    pair = {**period, "mentor_id": mentor["id"], "mentee_id": mentee["id"]}
    assert membership.post("/mentorships", pair)[0] == 201
    of_mentor, of_mentee = (f"/members/{member['id']}/profile" for member in (mentor, mentee))

    assert (
        membership.get(of_mentor, token_of_role("union_leader"), PURPOSE)["held_roles"][0]["role"]
        == "mentor"
    )
    assert (
        membership.get(of_mentee, token_of_role("union_leader"), PURPOSE)["mentor"]["name"]
        == "Moa Persson"
    )


def test_prospect_profile_has_contact_details_only_with_scope(membership: Client) -> None:
    prospect = post_prospect(membership, name="Nora Nyfiken", email="nora@example.se")
    path = f"/prospects/{prospect['id']}/profile"
    profile = membership.get(path, token_of_role("programme_officer"), PURPOSE)
    assert profile["name"] == "Nora Nyfiken"
    assert profile["to_call"] is None
    contact = membership.get(path, token_of_role("welcome_officer"), PURPOSE)["to_call"]["contact"]
    assert contact["email"] == "nora@example.se"


def test_joined_prospect_leads_to_member_and_is_frozen(membership: Client) -> None:
    prospect = post_prospect(membership, name="Vera Värvad")
    member = membership.post_member(prospect_id=prospect["id"])
    path = f"/prospects/{prospect['id']}/profile"
    assert membership.get(path, token_of_role("chair"), PURPOSE)["member_id"] == member["id"]
    assert change(membership, prospect, name="Vera Igen").status_code == 409


@pytest.mark.parametrize("first", [{"phone": "+46701740641"}, {"interests": ["skola"]}])
def test_stale_change_to_prospect_overwrites_nothing(membership: Client, first: Row) -> None:
    prospect = post_prospect(membership, name="Nora Nyfiken")
    path = f"/prospects/{prospect['id']}/profile"
    revision = membership.get(path, token_of_role("welcome_officer"), PURPOSE)["revision"]
    saved = change(membership, prospect, revision=revision, **first).json()

    second = change(membership, prospect, revision=revision, phone=None, interests=[])

    assert second.status_code == 409
    assert second.json()["type"] == "stale_revision"
    assert (
        membership.get(path, token_of_role("welcome_officer"), PURPOSE)["revision"]
        == saved["revision"]
        != revision
    )


def test_search_finds_prospect_only_by_changed_details(membership: Client) -> None:
    old = {"name": "Felskriven", "email": "fel@example.se", "phone": "+46701740642"}
    new = {"name": "Rättad", "email": "Ratt@example.se", "phone": "+46701740643"}
    prospect = post_prospect(membership, **old)
    assert change(membership, prospect, **new).ok
    for details, expected in ((old, []), (new, [prospect["id"]])):
        for name, value in details.items():
            hits = membership.send(
                "POST",
                "/call-list/search",
                {name: value},
                token_of_role("welcome_officer"),
                PURPOSE,
            )
            assert [hit["id"] for hit in hits.json()["items"]] == expected, name


def test_giving_prospect_a_members_address_is_logged(membership: Client) -> None:
    email = f"{uuid4().hex}@example.se"
    member = membership.post_member(email=email)
    assert change(membership, post_prospect(membership), email=email).ok
    assert membership.readers(member["id"]) == [("welcome_officer", "duplicate")]
