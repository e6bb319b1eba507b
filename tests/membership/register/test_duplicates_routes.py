"""HTTP tests for detecting, dismissing and merging duplicate members."""

from typing import Any
from uuid import uuid4

import pytest

from tests.membership.client import Client
from tests.membership.factories.duplicates import (
    another_join,
    get_duplicates,
    person_body,
    post_person,
)


def test_duplicate_registration_returns_409_with_existing_member_id(
    membership: Client,
) -> None:
    body = post_person(membership)

    status, problem = membership.post("/members", another_join(body))

    assert status == 409
    assert set(problem["errors"]) == {"personal_number"}
    assert problem["member_id"] == body["id"]


@pytest.mark.parametrize(
    ("scopes", "unit"),
    [("membership:write", "SE"), ("membership:write", "1280-ssu")],
)
def test_duplicate_error_omits_member_id_without_personal_scope(
    membership: Client, scopes: str, unit: str
) -> None:
    club = {"code": "1280-ssu", "name": "SSU", "kind": "club", "parent": "1280"}
    assert membership.send("POST", "/units", club).ok
    body = post_person(membership, unit="1280-ssu")
    token = membership.token(scopes, unit)

    status, problem = membership.post("/members", another_join(body, unit="1280-ssu"), token=token)

    assert status == 409
    assert "personal_number" in problem["errors"]
    assert "member_id" not in problem
    assert body["id"] not in str(problem)


def test_duplicate_check_ignores_case_and_formatting(membership: Client) -> None:
    body = post_person(membership, phone="070-123 45 67", email="Asa@Example.SE", name="Åsa Öst")
    plain = {"personal_number": body["personal_number"].replace("-", "")}
    unnumbered = {"personal_number": None}
    by_phone = {"name": "ÅSA  ÖST", "phone": "+46 70 123 45 67", **unnumbered}
    by_email = {"name": "åsa öst", "email": "asa@EXAMPLE.se", **unnumbered}

    for details in (plain, by_phone, by_email):
        status, problem = membership.post("/members", person_body(**details))
        assert status == 409, details
        assert set(problem["errors"]) <= {"personal_number", "phone", "email"}


def test_registering_former_member_again_suggests_rejoining(membership: Client) -> None:
    body = post_person(membership)
    leaving = {"left_on": "2024-09-01", "reason": "unpaid"}
    membership.post(f"/members/{body['id']}/leave", leaving)

    status, problem = membership.post("/members", another_join(body))

    assert status == 409
    assert "rejoin" in problem["errors"]["personal_number"][0]
    assert membership.post("/members", body)[0] == 200


def test_batch_rejects_second_occurrence_of_same_person(membership: Client) -> None:
    known = post_person(membership)
    one = person_body()
    items = [another_join(known), one, another_join(one), known, person_body()]

    results = membership.post("/members/batch", {"items": items})[1]["results"]

    statuses = ["rejected", "created", "rejected", "exists", "created"]
    assert [result["status"] for result in results] == statuses
    for result in (results[0], results[2]):
        assert set(result["errors"]) == {"personal_number"}
        assert result["type"] == "person_registered"
    assert set(results[0]) == {"index", "id", "status", "type", "errors"}


def test_pair_is_listed_until_dismissed(membership: Client) -> None:
    ids = sorted(
        post_person(membership, unit="1060", email="vi@example.se", personal_number=None)["id"]
        for _ in range(2)
    )
    pair = {"first": ids[0], "second": ids[1]}

    assert get_duplicates(membership, "blekinge") == [{**pair, "reasons": ["email"]}]
    dismissed = [membership.post("/duplicates/dismiss", pair) for _ in range(2)]

    assert dismissed == [(200, pair)] * 2
    assert get_duplicates(membership, "blekinge") == []
    reversed_pair = {"first": ids[1], "second": ids[0]}
    assert membership.post("/duplicates/dismiss/void", reversed_pair)[0] == 200
    assert get_duplicates(membership, "1060") == [{**pair, "reasons": ["email"]}]


def test_first_page_counts_all_pairs_and_purpose_adds_names(membership: Client) -> None:
    bodies = [
        post_person(membership, unit="0860", email="tre@example.se", personal_number=None)
        for _ in range(3)
    ]
    names = {body["id"]: body["name"] for body in bodies}

    page = membership.get("/duplicates?unit=0860&limit=2", purpose="Städning")

    pair, _ = page["items"]
    assert page["total"] == 3
    assert pair["names"] == [names[pair["first"]], names[pair["second"]]]
    assert membership.access_log(pair["first"])[0]["purpose"] == "Städning"
    path = "/duplicates?unit=0860&expelled="
    assert [membership.get(path + expelled)["total"] for expelled in ("false", "true")] == [3, 0]


def test_higher_unit_cannot_compare_unseen_within_one_branch(membership: Client) -> None:
    same = {"email": "sambo@example.se", "personal_number": None, "unit": "0882"}
    first, second = sorted(post_person(membership, **same)["id"] for _ in range(2))

    membership.get(f"/duplicates/preview?first={first}&second={second}&unit=SE", purpose="Jämföra")

    logs = (membership.access_log(member_id) for member_id in (first, second))
    assert [entry["is_withheld"] for log in logs for entry in log] == [False, False]


def test_comparing_across_branches_is_withheld_only_from_the_newer_record(
    membership: Client,
) -> None:
    same = {"email": "granne@example.se", "personal_number": None}
    older = post_person(membership, unit="0880", **same)["id"]
    # Whoever invents a member can make the record look old.
    invented = {"id": "00000000-0000-4000-8000-000000000881", "joined_on": "2001-01-01"}
    newer = post_person(membership, unit="0881", **same, **invented)["id"]
    first, second = sorted((older, newer))
    path = f"/duplicates/preview?first={first}&second={second}"

    pair = membership.get(f"{path}&unit=SE", purpose="Jämföra")

    assert [member["personal"]["email"] for member in pair["members"]] == [same["email"]] * 2
    [seen], [hidden] = (membership.access_log(member_id) for member_id in (older, newer))
    assert [seen["is_withheld"], hidden["is_withheld"]] == [False, True]
    assert seen["what"] == "read"
    assert seen["purpose"] == "Correction of details"
    assert membership.get(f"{path}&unit=0880", purpose="Jämföra")["members"] == []
    assert membership.send("GET", f"{path}&unit=SE").status_code == 422


@pytest.mark.parametrize("left_on", [None, "2024-06-01", "2024-12-01"])
@pytest.mark.parametrize("kept", [0, 1])
def test_preview_shows_what_the_merge_leaves(
    membership: Client, left_on: str | None, kept: int
) -> None:
    old = {"phone": None, "city": "Lund", "birth_date": "1980", "paid_until": "2025-12-31"}
    new = {
        "unit": "1281",
        "joined_on": "2024-10-01",
        "street": "Torget 1",
        "birth_date": "1980-01-02",
    }
    ids = [
        post_person(membership, personal_number=None, **details)["id"]
        for details in (old | {"joined_on": "2020"}, new)
    ]
    if left_on:
        membership.post(f"/members/{ids[0]}/leave", {"left_on": left_on, "reason": "unpaid"})

    previews = membership.get(f"/duplicates/preview?first={ids[0]}&second={ids[1]}", purpose="Se")

    assert [membership.readers(member_id)[-1][1] for member_id in ids] == ["read", "read"]
    merge = previews["merges"][kept]
    assert merge["rejoins"] == (kept == 0 and left_on == "2024-06-01")
    dropped = previews["members"][1 - kept]
    body = {"into": ids[kept], "rejoins": merge["rejoins"], "revision": dropped["revision"]}
    assert membership.post(f"/members/{dropped['id']}/merge", body)[0] == 200
    remaining = membership.get(f"/members/{ids[kept]}", purpose="Se")
    assert {name: remaining[name] for name in merge["result"]} == merge["result"]


@pytest.mark.parametrize("are_different", [True, False])
def test_undone_merge_is_listed_again_unless_they_are_two_people(
    membership: Client, are_different: bool
) -> None:
    unit = "0883" if are_different else "0884"
    same = {"email": f"{unit}@example.se", "personal_number": None, "unit": unit}
    first, second = (post_person(membership, **same)["id"] for _ in range(2))
    membership.post(f"/members/{first}/merge", {"into": second})

    for _ in range(2):
        body = {"are_different": are_different}
        assert membership.post(f"/members/{first}/merge/void", body)[0] == 200

    assert len(get_duplicates(membership, unit)) == (0 if are_different else 1)


@pytest.mark.parametrize("stale", ["revision", "into_revision"])
def test_merge_of_member_who_changed_is_refused(membership: Client, stale: str) -> None:
    member, into = (membership.post("/members", person_body())[1] for _ in range(2))
    body = {"into": into["id"], "revision": member["revision"], "into_revision": into["revision"]}
    path = f"/members/{member['id']}/merge"

    status, problem = membership.post(path, {**body, stale: "0" * 16})

    assert status == 409
    assert problem["type"] == "stale_revision"
    assert membership.post(path, body)[0] == 200


def test_merge_route_is_idempotent(membership: Client) -> None:
    mistake = post_person(membership, unit="1080", email="ni@example.se")
    into = post_person(membership, unit="1080", email="ni@example.se", personal_number=None)
    path = f"/members/{mistake['id']}/merge"

    first, again = (membership.post(path, {"into": into["id"]}) for _ in range(2))
    other = membership.post(path, {"into": post_person(membership)["id"]})

    assert first == again
    assert first[0] == 200
    assert first[1]["status"] == "merged"
    assert first[1]["merged_into"] == into["id"]
    assert other[0] == 409
    assert get_duplicates(membership, "1080") == []
    assert membership.post("/members", mistake)[1]["status"] == "merged"
    assert membership.post("/members", another_join(mistake))[1]["member_id"] == into["id"]


@pytest.mark.parametrize("into", [None, "x", 7, "5f0a6d0c-7f11-4d0e-9a51-0b9f7f0e6a54", "itself"])
def test_invalid_merge_target_returns_422(membership: Client, into: Any) -> None:
    body = post_person(membership)

    status, problem = membership.post(
        f"/members/{body['id']}/merge",
        {"into": body["id"] if into == "itself" else into},
    )

    assert status == 422
    assert set(problem["errors"]) == {"into"}
    stored = membership.send("GET", f"/members/{body['id']}").json()
    assert stored["status"] == "member"


def test_listing_duplicates_is_treated_as_personal_data_access(membership: Client) -> None:
    ids = [
        post_person(membership, unit="1081", email="du@example.se", personal_number=None)["id"]
        for _ in range(2)
    ]
    token = membership.token("membership:read membership:write")
    path = "/duplicates?unit=1081"
    assert membership.send("GET", path, token=token).status_code == 403

    get_duplicates(membership, "1081")
    assert [access["what"] for access in membership.access_log(ids[0])] == ["duplicate"]


def test_merge_and_its_undoing_need_the_personal_scope(membership: Client) -> None:
    member = post_person(membership, unit="1083", phone=None)
    invented = post_person(membership, unit="1083")
    token = membership.token("membership:read membership:write")
    path = f"/members/{invented['id']}/merge"
    assert membership.send("POST", path, {"into": member["id"]}, token).status_code == 403
    assert membership.send("POST", f"{path}/void", {}, token).status_code == 403


def test_access_is_logged_when_prospect_matches_existing_member(membership: Client) -> None:
    member = post_person(membership, unit="1082", email="jag@example.se")
    prospect = {"id": str(uuid4()), "unit": "1082", "source": "digital", "email": member["email"]}
    prospect["consent_at"] = "2026-01-01T10:00:00Z"
    assert membership.post("/prospects", prospect)[0] == 201
    assert membership.access_log(member["id"])[0]["purpose"] == "Registering a prospect"


def test_unknown_unit_in_query_is_rejected(membership: Client) -> None:
    assert membership.send("GET", "/duplicates?unit=nowhere").status_code == 422


def test_responses_events_and_logs_contain_no_personal_data(membership: Client) -> None:
    body = post_person(membership, name="Sigrid Dubbelgång", email="dubbel@example.se")
    answers = str(membership.post("/members", another_join(body)))
    answers += str(
        membership.post("/members/batch", {"items": [another_join(body), another_join(body)]})
    )
    into = post_person(membership)
    answers += str(membership.post(f"/members/{body['id']}/merge", {"into": into["id"]}))
    events = membership.send("GET", "/events?limit=5000").text
    seen = answers + events + membership.log.read_text(encoding="utf-8")

    for secret in ("Dubbelg", "dubbel@", body["phone"], body["personal_number"]):
        assert secret not in seen
