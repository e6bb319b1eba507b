"""HTTP tests for vocabulary, rejoining, member updates, expiring fees and retention."""

from datetime import timedelta
from typing import Any
from unittest.mock import ANY
from uuid import UUID, uuid4

import pytest
import requests

from infra.localisation import clock
from infra.security.caller import Person
from tests.membership.client import PURPOSE, Client
from tests.membership.factories.members import Row
from tests.support.branches import unused_branch
from tests.support.process import eventually

TODAY = clock.today()
TOMORROW = (TODAY + timedelta(days=1)).isoformat()
NOBODY = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11"
BACK = {"unit": "1280", "joined_on": "2025-02-03", "source": "recruiter"}
UNION = {"organisation": "Kommunal", "official": True, "consent_at": "2024-06-01T12:00:00Z"}


def patch(
    membership: Client,
    member: Row,
    body: Any,
    purpose: str | None = "nytt nummer",
    scopes: str = "membership:write membership:personal",
    unit: str = "SE",
) -> requests.Response:
    """Send a PATCH request for the member."""
    token = membership.token(scopes, unit)
    return membership.send("PATCH", f"/members/{member['id']}", body, token, purpose)


def post_former_member(membership: Client, **changes: Any) -> Row:
    """Create a member, end the membership and return the former member."""
    member = membership.post_member(**changes)
    leaving = {"left_on": "2024-09-01", "reason": "exclusion"}
    status, left = membership.post(f"/members/{member['id']}/leave", leaving)
    assert status == 200
    return left


def member_events(membership: Client, member: Row, after: int) -> list[Row]:
    """Return the payloads of the member's events after a feed position, except `member_changed`."""
    items = membership.get(f"/events?after={after}&limit=5000")["items"]
    items = [item for item in items if item["type"] != "membership.member_changed.v1"]
    return [item["data"] for item in items if item["data"].get("member_id") == member["id"]]


def read_personal(membership: Client, member: Row) -> Row:
    token = membership.token("membership:personal membership:read")
    return dict(membership.get(f"/members/{member['id']}", token, PURPOSE))


def test_postal_address_and_language_are_stored(membership: Client) -> None:
    member = membership.post_member(street="Provgatan 1", postal_code="21119", city="Malmö")

    refused = patch(membership, member, {"language": "tlh"})
    patch(membership, member, {"language": "en", "city": None})

    personal = read_personal(membership, member)["personal"]
    values = [personal[name] for name in ("street", "postal_code", "city", "language")]
    assert values == ["Provgatan 1", "211 19", None, "en"]
    assert refused.status_code == 422
    assert set(refused.json()["errors"]) == {"language"}


def test_postcode_is_formatted_only_at_home(membership: Client) -> None:
    member = membership.post_member(postal_code="10115", country="DE")

    def stored_after(**changes: str) -> list[str | None]:
        assert patch(membership, member, changes).status_code == 200
        personal = read_personal(membership, member)["personal"]
        return [personal["postal_code"], personal["country"]]

    assert stored_after(city="Berlin") == ["10115", "DE"]
    assert stored_after(postal_code="10117") == ["10117", "DE"]
    assert stored_after(postal_code="se-21119", country="SE") == ["211 19", None]
    assert set(patch(membership, member, {"country": "XX"}).json()["errors"]) == {"country"}


def test_second_of_two_concurrent_edits_is_refused(membership: Client) -> None:
    member = membership.post_member()
    read = {"revision": member["revision"]}

    first = patch(membership, member, {"city": "Lund", **read})
    second = patch(membership, member, {"city": "Ystad", **read})

    assert first.status_code == 200
    assert second.status_code == 409
    assert second.json()["type"] == "stale_revision"
    stored = read_personal(membership, member)
    assert stored["personal"]["city"] == "Lund"
    assert stored["revision"] == first.json()["revision"]
    assert patch(membership, member, {"revision": stored["revision"]}).status_code == 422


def test_membership_changes_need_the_current_revision(membership: Client) -> None:
    member = membership.post_member()
    path = f"/members/{member['id']}"
    leave = ("leave", {"left_on": "2024-09-01", "reason": "unpaid"})
    stale = member["revision"]
    current = patch(membership, member, {"city": "Lund"}).json()
    chair = membership.post_member()
    membership.appoint(chair, "SE", "chair")
    officer = membership.sign_in(chair, "SE", "chair")

    for action, body in (
        ("correct", {"source": "union"}),
        ("transfer", {"unit": "0114", "on": "2024-08-01"}),
        ("transfer", {"unit": member["unit"], "on": "2024-08-01"}),
        leave,
        ("leave/void", {"left_on": "2024-09-01"}),
        leave,
        ("rejoin", BACK),
    ):
        status, refusal = membership.post(f"{path}/{action}", {**body, "revision": stale})
        assert status == 409
        assert refusal["type"] == "stale_revision"
        stale = current["revision"]
        status, current = membership.post(f"{path}/{action}", {**body, "revision": stale})
        assert status == 200, action
        repeated = {**body, "revision": stale}
        assert membership.post(f"{path}/{action}", repeated, officer)[1] == current
        assert membership.post(f"{path}/{action}", repeated)[1]["type"] == "stale_revision"


def test_birth_date_cannot_be_found_by_trying_joining_days(membership: Client) -> None:
    path = f"/members/{membership.post_member(birth_date='1990-06-15')['id']}/correct"
    writer = membership.token("membership:write")

    for day in ("1989", "1991", None):
        status, refusal = membership.post(path, {"joined_on": day}, writer)
        assert status == 403
        assert "membership:personal" in refusal["detail"]
    assert membership.post(path, {"source": "union"}, writer)[0] == 200
    assert membership.post(path, {"joined_on": "1991"})[0] == 200


def test_new_vocabulary_word_is_usable_immediately(membership: Client) -> None:
    word = {"kind": "interest", "word": f"ord {uuid4().hex}", "label": "Ett ord"}
    joining = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital", "name": "Åsa"}
    joining["interests"] = [word["word"]]  # type: ignore[assignment]

    refused = membership.post("/members", joining)
    first, again = (membership.post("/vocabulary", word) for _ in range(2))
    other = membership.post("/vocabulary", {**word, "label": "Ett annat"})

    assert refused[0] == 422
    assert set(refused[1]["errors"]) == {"interests"}
    assert first[0] == 201
    assert first[1] == word
    assert again[0] == 200
    assert again[1] == word
    assert other[0] == 409
    assert membership.post("/members", joining)[0] == 201


def test_branch_token_can_list_vocabulary_by_kind(membership: Client) -> None:
    token = membership.token("membership:read", "1280")

    result = membership.get("/vocabulary?kind=competence&limit=500", token=token)
    page = membership.get("/vocabulary?limit=3")
    rest = membership.get(f"/vocabulary?limit=500&cursor={page['next']}")
    whole = membership.get("/vocabulary?limit=500")

    assert {"kind": "competence", "word": "ekonomi", "label": "Ekonomi"} in result["items"]
    assert {word["kind"] for word in result["items"]} == {"competence"}
    assert page["items"] + rest["items"] == whole["items"]


@pytest.mark.parametrize(
    ("changes", "fields"),
    [
        ({"kind": "hobby"}, {"kind"}),
        ({"word": "Skola"}, {"word"}),
        ({"word": "asa@example.se"}, {"word"}),
        ({"word": "x" * 51}, {"word"}),
        ({"word": None}, {"word"}),
        ({"label": ""}, {"label"}),
        ({"label": "x" * 101}, {"label"}),
        ({"more": 1}, {"more"}),
    ],
)
def test_invalid_word_returns_422_naming_field(
    membership: Client, changes: Row, fields: set[str]
) -> None:
    body = {"kind": "interest", "word": "cykling", "label": None, **changes}

    status, problem = membership.post("/vocabulary", body)

    assert status == 422
    assert set(problem["errors"]) == fields


def test_former_member_can_rejoin(membership: Client) -> None:
    recruiter = membership.post_member()["id"]
    before = membership.feed_head()
    member = post_former_member(
        membership, unit="0114", recruited_by=recruiter, interests=["skola"]
    )
    path = f"/members/{member['id']}/rejoin"

    first, again = (membership.post(path, BACK) for _ in range(2))
    other = membership.post(path, {**BACK, "source": "union"})

    assert first == again == (200, membership.get(f"/members/{member['id']}"))
    assert first[1] == {
        **member,
        "revision": ANY,
        **BACK,
        "status": "member",
        "left_on": None,
        "reason": None,
        "previous_left_on": "2024-09-01",
    }
    assert other[0] == 409
    eventually(lambda: len(member_events(membership, member, before)) == 3, "it is published")
    assert member_events(membership, member, before)[-1] == {
        "member_id": member["id"],
        **BACK,
        "rejoined": True,
        "confirmed_at": ANY,
        "previous_left_on": "2024-09-01",
    }


def test_unknown_member_cannot_rejoin(membership: Client) -> None:
    assert membership.post(f"/members/{NOBODY}/rejoin", BACK)[0] == 404
    assert membership.post("/members/7/rejoin", BACK)[0] == 404


def test_rejoin_requires_access_to_old_and_new_unit(membership: Client) -> None:
    here = post_former_member(membership)
    there = post_former_member(membership, unit="0114")
    token = membership.token("membership:write", "skane")

    out = membership.post(f"/members/{here['id']}/rejoin", {**BACK, "unit": "0114"}, token=token)
    into = membership.post(f"/members/{there['id']}/rejoin", BACK, token=token)
    within = membership.post(f"/members/{here['id']}/rejoin", BACK, token=token)

    assert out[0] == 403
    assert into[0] == 403
    assert within[0] == 200


@pytest.mark.parametrize(
    ("changes", "fields"),
    [
        ({"unit": "nowhere"}, {"unit"}),
        ({"unit": "skane"}, {"unit"}),
        ({"unit": None}, {"unit"}),
        ({"joined_on": "2024-08-31"}, {"joined_on"}),
        ({"joined_on": TOMORROW}, {"joined_on"}),
        ({"joined_on": "2025-02-30"}, {"joined_on"}),
        ({"source": "guess"}, {"source"}),
        ({"name": "Åsa"}, {"name"}),
    ],
)
def test_invalid_rejoin_returns_422_naming_field(
    membership: Client, changes: Row, fields: set[str]
) -> None:
    member = post_former_member(membership)

    status, problem = membership.post(f"/members/{member['id']}/rejoin", {**BACK, **changes})

    assert status == 422
    assert set(problem["errors"]) == fields
    assert membership.get(f"/members/{member['id']}") == member


def test_patched_personal_data_is_absent_from_response_and_log(membership: Client) -> None:
    body = {
        "name": "Sigbritt Hemlig",
        "email": "hemlig@example.se",
        "union": UNION,
        "interests": ["vård"],
        "competences": ["ekonomi"],
        "recruited_by": membership.post_member()["id"],
        "paid_until": "2026-12-31",
    }
    member = membership.post_member()
    before = membership.feed_head()

    answers = [patch(membership, member, body) for _ in range(2)]

    assert [answer.status_code for answer in answers] == [200, 200]
    assert answers[0].json() == answers[1].json()
    assert membership.feed_head() == before + 2  # The address and the member changed, once.
    updated = answers[0].json()
    assert updated["interests"] == ["vård"]
    assert updated["recruited_by"] == body["recruited_by"]
    assert updated["paid_until"] == "2026-12-31"
    log = membership.log.read_text(encoding="utf-8")
    for secret in ("Hemlig", "hemlig@", "Kommunal"):
        assert secret not in answers[0].text + log


def test_patching_interests_needs_no_purpose_or_personal_scope(membership: Client) -> None:
    member = membership.post_member()

    answer = patch(membership, member, {"interests": []}, None, "membership:write")

    assert answer.status_code == 200


@pytest.mark.parametrize(
    "change",
    [
        {"name": "Ny"},
        {"email": None},
        {"phone": "08-123456"},
        {"personal_number": None},
        {"birth_date": None},
        {"union": None},
        {"affiliations": []},
    ],
)
def test_patching_personal_data_needs_scope_and_purpose(membership: Client, change: Row) -> None:
    member = membership.post_member()
    body = {"interests": ["vård"], **change}

    no_scope = patch(membership, member, body, scopes="membership:write")
    no_purpose = patch(membership, member, body, purpose=None)
    no_write = patch(membership, member, body, scopes="membership:personal membership:read")

    assert no_scope.status_code == 403
    assert no_write.status_code == 403
    assert no_purpose.status_code == 422
    assert set(no_purpose.json()["errors"]) == {"X-Purpose"}
    assert membership.get(f"/members/{member['id']}") == member
    assert patch(membership, member, body).status_code == 200


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({}, "body"),
        ({"name": ""}, "name"),
        ({"name": None}, "name"),
        ({"email": "asa"}, "email"),
        ({"email": f"{'x' * 10_000}@a.se"}, "email"),
        ({"phone": "1234"}, "phone"),
        ({"personal_number": "800102-1234"}, "personal_number"),
        ({"birth_date": TOMORROW}, "birth_date"),
        ({"birth_date": "2024-05-07"}, "birth_date"),
        ({"union": {"organisation": "Kommunal"}}, "union.consent_at"),
        ({"union": {**UNION, "consent_at": f"{TOMORROW}T23:00:00Z"}}, "union.consent_at"),
        ({"affiliations": ["kommunal"]}, "affiliations.0"),
        ({"interests": ["finns inte"]}, "interests"),
        ({"competences": ["skola"]}, "competences"),
        ({"paid_until": "2024-05-05"}, "paid_until"),
        ({"recruited_by": ""}, "recruited_by"),
        ({"unit": "1280"}, "unit"),
        ({"status": "left"}, "status"),
    ],
)
def test_invalid_patch_returns_422_and_changes_nothing(
    membership: Client, body: Row, field: str
) -> None:
    member = membership.post_member()

    answer = patch(membership, member, body)

    assert answer.status_code == 422
    assert set(answer.json()["errors"]) == {field}
    assert membership.get(f"/members/{member['id']}") == member


def test_only_the_new_unit_handles_a_departure_before_a_transfer(membership: Client) -> None:
    member = membership.post_member(unit="1280", joined_on="2024-05-06")
    path = f"/members/{member['id']}"
    membership.post(f"{path}/transfer", {"unit": "1281", "on": "2025-01-03"})
    old_unit = membership.token("membership:write", "1280")
    new_unit = membership.token("membership:write", "1281")
    death = {"left_on": "2024-12-10", "reason": "death"}

    assert membership.post(f"{path}/leave", death, old_unit)[0] == 403
    assert membership.post(f"{path}/leave", death, new_unit)[0] == 200
    assert membership.post(f"{path}/correct", {"source": "union"}, new_unit)[0] == 403
    assert membership.post(f"{path}/correct", {"left_on": "2024-12-09"}, new_unit)[0] == 200
    assert membership.post(f"{path}/leave/void", {"left_on": "2024-12-09"}, new_unit)[0] == 200


def test_several_departures_pass_over_a_refusal_and_are_undone_together(membership: Client) -> None:
    ids = sorted(membership.post_member()["id"] for _ in range(2))
    too_new = membership.post_member(joined_on="2024-10-01")["id"]
    day = {"left_on": "2024-09-01"}
    body = {"id": str(uuid4()), "member_ids": [too_new, *ids], "reason": "unpaid", **day}

    def statuses() -> list[str]:
        return [membership.get(f"/members/{member_id}")["status"] for member_id in [*ids, too_new]]

    for _ in range(2):
        assert membership.post("/departures", body)[1] == {
            "ended_ids": ids,
            "already_ended_ids": [],
        }
    by_somebody_else = membership.post("/departures", body | {"id": str(uuid4())})[1]
    assert by_somebody_else == {"ended_ids": [], "already_ended_ids": ids}
    assert membership.post("/departures", body | {"member_ids": [too_new]})[0] == 422
    assert statuses() == ["left", "left", "member"]

    membership.post(f"/members/{too_new}/leave", {"left_on": "2024-11-01", "reason": "unpaid"})
    assert membership.post("/departures/void", {"member_ids": [*ids, too_new], **day})[0] == 422
    assert statuses() == ["left", "left", "left"]
    assert membership.post("/departures/void", {"member_ids": ids, **day})[0] == 200
    assert statuses() == ["member", "member", "left"]


def test_repeated_pseudonymising_shows_the_same_code_name(membership: Client) -> None:
    path = f"/members/{membership.post_member()['id']}/pseudonymise"
    body = {"id": str(uuid4())}

    first, again = (membership.post(path, body) for _ in range(2))

    assert first[0] == 200
    assert again == first
    assert first[1]["id"] != body["id"]
    assert membership.post(path, {"id": str(uuid4())})[0] == 409


def test_code_name_is_shown_again_only_after_a_recent_passkey(membership: Client) -> None:
    registrar = membership.post_member()
    membership.appoint(registrar, "1280", "registrar")
    path = f"/members/{membership.post_member()['id']}/pseudonymise"
    body = {"id": str(uuid4())}

    def pseudonymise(minutes_since_passkey: int) -> Row:
        verified_at = clock.now() - timedelta(minutes=minutes_since_passkey)
        person = Person(UUID(registrar["id"]), uuid4(), ("registrar",), "1280", verified_at)
        scopes = "membership:write membership:erase"
        token = membership.token(scopes, "1280", subject=registrar["id"], person=person)
        return membership.post(path, body, token)[1]

    first = pseudonymise(0)

    assert pseudonymise(6).get("type") == "confirmation_needed"
    assert pseudonymise(0)["code_name"] == first["code_name"]


def test_move_back_names_the_role_that_has_a_new_holder(membership: Client) -> None:
    unit = unused_branch()
    member, successor = (membership.post_member(unit=unit) for _ in range(2))
    path, day = f"/members/{member['id']}/transfer", {"on": "2025-06-01"}
    membership.appoint(member, unit, "welcome_officer")
    membership.post(path, day | {"unit": "1281"})
    role = {"member_id": successor["id"], "unit": unit, "role": "welcome_officer"}
    assert membership.post("/roles", role | {"started_on": "2025-07-01"})[0] == 201

    _, moved_back = membership.post(path, day | {"unit": unit})

    assert [ended["role"] for ended in moved_back["not_restored"]] == ["welcome_officer"]
