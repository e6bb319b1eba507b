"""Tests that the duplicate check ignores and hides members outside the caller's units."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest

from infra import clock
from tests.membership.factories.members import Row
from tests.membership.register.test_duplicates_routes import (
    EVERYTHING,
    another_join,
    get_duplicates,
    person_body,
    post_person,
)
from tests.membership.requests import post, token_of
from tests.support.process import TIMEOUT_SECONDS, Running

TODAY = clock.today().isoformat()
MALMO = token_of("malmo", "1280", f"{EVERYTHING} membership:erase")
EXCLUDED = {"left_on": "2024-06-01", "reason": "exclusion"}


def send(membership: Running, method: str, path: str, body: Row, token: str | None) -> Any:
    headers = {"Authorization": f"Bearer {token or membership.token()}", "X-Purpose": "Kontroll"}
    url = membership.url("membership") + path
    return membership.http.request(method, url, json=body, headers=headers, timeout=TIMEOUT_SECONDS)


def by_join(membership: Running, body: Row, token: str | None) -> str:
    status = send(membership, "POST", "/members", another_join(body), token).status_code
    return {201: "stored", 409: "refused"}[status]


def by_batch(membership: Running, body: Row, token: str | None, **options: bool) -> str:
    batch = {"items": [another_join(body)], **options}
    (result,) = send(membership, "POST", "/members/batch", batch, token).json()["results"]
    return {"created": "stored", "rejected": "refused"}[result["status"]]


def by_update(membership: Running, body: Row, token: str | None) -> str:
    return by_batch(membership, body, token, update=True)


def by_patch(membership: Running, body: Row, token: str | None) -> str:
    own = post_person(membership, unit=body["unit"])
    details = {name: body[name] for name in ("name", "phone", "personal_number", "member_number")}
    status = send(membership, "PATCH", f"/members/{own['id']}", details, token).status_code
    return {200: "stored", 409: "refused"}[status]


Way = Callable[[Running, Row, str | None], str]
WAYS = [by_join, by_batch, by_update, by_patch]


def numbered(**changes: Any) -> Row:
    body = person_body(**changes)
    return {**body, "member_number": body["id"]}


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("state", [{}, {"protected": True}, EXCLUDED], ids=str)
def test_duplicate_check_does_not_reveal_members_of_other_units(
    membership: Running, way: Way, state: Row
) -> None:
    member, stranger = numbered(), numbered()
    post_person(membership, **member | state | {"unit": "0180"})

    for body in (member, stranger):
        assert [way(membership, body, MALMO) for _ in range(2)] == ["stored", "refused"]


def test_duplicate_check_hides_protected_member_from_district_token(membership: Running) -> None:
    member = post_person(membership, protected=True)
    assert by_join(membership, member, MALMO) == "refused"
    assert by_join(membership, member, token_of("skane", "skane", EVERYTHING)) == "stored"


@pytest.mark.parametrize("way", [by_join, by_batch, by_patch])
def test_duplicate_check_hides_protected_member_from_party_token(
    membership: Running, way: Way
) -> None:
    member, stranger = numbered(), numbered()
    post_person(membership, **member | {"protected": True})

    for body in (member, stranger):
        assert [way(membership, body, None) for _ in range(2)] == ["stored", "refused"]


@pytest.mark.parametrize("is_erased", [False, True])
def test_only_import_from_above_refuses_protected_person(
    membership: Running, is_erased: bool
) -> None:
    body = numbered(**EXCLUDED)
    post_person(membership, **body | {"protected": True})
    if is_erased:
        assert post(membership, f"/members/{body['id']}/erase", {}, token=MALMO)[0] == 200

    assert by_update(membership, body, token_of("skane", "skane", EVERYTHING)) == "refused"
    assert by_update(membership, body, None) == "refused"
    assert by_batch(membership, body, None, update=True, dry_run=True) == "stored"
    assert by_join(membership, body, None) == "stored"


def test_import_gives_protected_member_a_post_only_when_creating_them(membership: Running) -> None:
    def store(row: Row) -> str:
        batch = {"items": [row], "update": True}
        (result,) = send(membership, "POST", "/members/batch", batch, None).json()["results"]
        return str(result["status"])

    row = numbered(protected=True)

    assert store({**row, "posts": ["study_organiser"]}) == "created"
    assert store({**row, "posts": ["study_organiser", "registrar"]}) == "rejected"


def test_erased_person_is_blocked_from_rejoining_only_in_former_unit(membership: Running) -> None:
    here, there = (post_person(membership, unit=unit, **EXCLUDED) for unit in ("1280", "0180"))
    for body in (here, there):
        assert post(membership, f"/members/{body['id']}/erase", {})[0] == 200

    assert by_join(membership, here, MALMO) == "refused"
    assert by_join(membership, {**there, "unit": "1280"}, MALMO) == "stored"


@pytest.mark.parametrize("invent", WAYS)
@pytest.mark.parametrize("join", [by_join, by_update])
def test_branch_cannot_block_real_registration_by_inventing_member(
    membership: Running, invent: Way, join: Way
) -> None:
    body = numbered()
    assert invent(membership, {**body, **EXCLUDED}, MALMO) == "stored"

    real = {**body, "unit": "0180", "joined_on": TODAY}
    assert [join(membership, real, None) for _ in range(2)] == ["stored", "refused"]


def test_erasing_invented_member_does_not_block_registration_elsewhere(membership: Running) -> None:
    body = numbered()
    assert post(membership, "/members", {**body, **EXCLUDED}, token=MALMO)[0] == 201
    assert post(membership, f"/members/{body['id']}/erase", {}, token=MALMO)[0] == 200

    assert by_join(membership, {**body, "unit": "0180"}, None) == "stored"


def test_party_wide_import_can_update_member_registered_by_branch(membership: Running) -> None:
    body = numbered()
    assert post(membership, "/members", body, token=MALMO)[0] == 201
    batch = {"items": [{**body, "id": None, "unit": "0180"}], "update": True}

    (result,) = send(membership, "POST", "/members/batch", batch, None).json()["results"]

    assert (result["status"], result["id"]) == ("changed", body["id"])


def test_duplicates_across_districts_are_listed_only_at_party_level(membership: Running) -> None:
    real = post_person(membership, **numbered(unit="0180"))
    numbers = {name: real[name] for name in ("personal_number", "member_number")}
    second = person_body(**numbers)
    assert post(membership, "/members", second, token=MALMO)[0] == 201

    def reasons(unit: str) -> list[list[str]]:
        pairs = get_duplicates(membership, f"{unit}&limit=500")
        return [each["reasons"] for each in pairs if second["id"] in each.values()]

    assert (reasons("SE"), reasons("skane")) == ([["personal_number", "member_number"]], [])
    change = send(membership, "PATCH", f"/members/{second['id']}", {"name": "Ny Namn"}, None)
    assert change.status_code == 200
    assert post(membership, f"/members/{second['id']}/merge", {"into": real["id"]})[0] == 200
    assert reasons("SE") == []
    assert post(membership, f"/members/{second['id']}/merge/void", {})[0] == 200


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"left_on": TODAY, "reason": "exclusion"}, "left_on"),
        ({"joined_on": (clock.today() - timedelta(days=31)).isoformat()}, "joined_on"),
    ],
)
def test_welcome_officer_can_register_only_people_who_joined_recently(
    membership: Running, changes: Row, field: str
) -> None:
    token = token_of("officer", "1280", "membership:welcome")
    first_day = (clock.today() - timedelta(days=30)).isoformat()
    body = person_body(joined_on=first_day, personal_number=None)

    status, problem = post(membership, "/members", {**body, **changes}, token=token)

    assert (status, list(problem["errors"])) == (422, [field])
    assert post(membership, "/members", body, token=token)[0] == 201


def test_replayed_registration_does_not_reveal_where_member_was_transferred(
    membership: Running,
) -> None:
    today = clock.today().isoformat()
    body = {"unit": "1280", "joined_on": today, "source": "digital", "name": "Flytt Ek"}
    body["email"] = "flytt@example.org"
    officer = membership.token("membership:join", "1280")
    member = membership.call("POST", "membership", "/members", body, officer).json()
    move = {"unit": "0180", "on": today}
    assert membership.call("POST", "membership", f"/members/{member['id']}/transfer", move).ok

    replay = membership.call("POST", "membership", "/members", body, officer)

    assert replay.status_code == 409
    assert "unit" not in replay.json()
