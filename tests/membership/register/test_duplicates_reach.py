"""Tests that the duplicate check ignores and hides members outside the caller's units."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest

from infra.localisation import clock
from tests.membership.client import PURPOSE, Client, token_of
from tests.membership.factories.duplicates import (
    EVERYTHING,
    another_join,
    get_duplicates,
    person_body,
    post_person,
)
from tests.membership.factories.members import Row

TODAY = clock.today().isoformat()
MALMO = token_of("malmo", "1280", f"{EVERYTHING} membership:erase")
EXCLUDED = {"left_on": "2024-06-01", "reason": "exclusion"}


def by_join(membership: Client, body: Row, token: str | None) -> str:
    status = membership.send("POST", "/members", another_join(body), token, PURPOSE).status_code
    return {201: "stored", 409: "refused"}[status]


def by_batch(membership: Client, body: Row, token: str | None) -> str:
    batch = {"items": [another_join(body)]}
    (result,) = membership.send("POST", "/members/batch", batch, token, PURPOSE).json()["results"]
    return {"created": "stored", "rejected": "refused"}[result["status"]]


def by_import(membership: Client, body: Row, token: str | None) -> str:
    (status,) = membership.import_rows(another_join(body), token=token)
    return {"created": "stored", "rejected": "refused"}[status]


def by_patch(membership: Client, body: Row, token: str | None) -> str:
    own = post_person(membership, unit=body["unit"])
    details = {name: body[name] for name in ("name", "phone", "personal_number", "member_number")}
    status = membership.send("PATCH", f"/members/{own['id']}", details, token, PURPOSE).status_code
    return {200: "stored", 409: "refused"}[status]


Way = Callable[[Client, Row, str | None], str]
WAYS = [by_join, by_batch, by_import, by_patch]


def numbered(**changes: Any) -> Row:
    body = person_body(**changes)
    return {**body, "member_number": body["id"]}


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("state", [{}, EXCLUDED], ids=str)
def test_duplicate_check_does_not_reveal_members_of_other_units(
    membership: Client, way: Way, state: Row
) -> None:
    member = numbered()
    stranger = numbered()
    post_person(membership, **member | state | {"unit": "0180"})

    for body in (member, stranger):
        assert [way(membership, body, MALMO) for _ in range(2)] == ["stored", "refused"]


def test_erased_person_is_blocked_from_rejoining_only_in_former_unit(membership: Client) -> None:
    here, there = (post_person(membership, unit=unit, **EXCLUDED) for unit in ("1280", "0180"))
    for body in (here, there):
        assert membership.post(f"/members/{body['id']}/erase", {})[0] == 200

    assert by_join(membership, here, MALMO) == "refused"
    assert by_join(membership, {**there, "unit": "1280"}, MALMO) == "stored"


@pytest.mark.parametrize("invent", WAYS)
@pytest.mark.parametrize("join", [by_join, by_import])
def test_branch_cannot_block_real_registration_by_inventing_member(
    membership: Client, invent: Way, join: Way
) -> None:
    body = numbered()
    assert invent(membership, {**body, **EXCLUDED}, MALMO) == "stored"

    real = {**body, "unit": "0180", "joined_on": TODAY}
    assert [join(membership, real, None) for _ in range(2)] == ["stored", "refused"]


def test_erasing_invented_member_does_not_block_registration_elsewhere(membership: Client) -> None:
    body = numbered()
    assert membership.post("/members", {**body, **EXCLUDED}, token=MALMO)[0] == 201
    assert membership.post(f"/members/{body['id']}/erase", {}, token=MALMO)[0] == 200

    assert by_join(membership, {**body, "unit": "0180"}, None) == "stored"


def test_party_wide_import_can_update_member_registered_by_branch(membership: Client) -> None:
    body = numbered()
    assert membership.post("/members", body, token=MALMO)[0] == 201

    assert membership.import_rows({**body, "id": None, "unit": "0180"}) == ["changed"]
    assert membership.get(f"/members/{body['id']}")["unit"] == "0180"


def test_duplicates_across_districts_are_listed_only_at_party_level(membership: Client) -> None:
    real = post_person(membership, **numbered(unit="0180"))
    numbers = {name: real[name] for name in ("personal_number", "member_number")}
    second = person_body(**numbers)
    assert membership.post("/members", second, token=MALMO)[0] == 201

    def reasons(unit: str) -> list[list[str]]:
        pairs = get_duplicates(membership, f"{unit}&limit=500")
        return [pair["reasons"] for pair in pairs if second["id"] in pair.values()]

    assert reasons("SE") == [["personal_number", "member_number"]]
    assert reasons("skane") == []
    change = membership.send(
        "PATCH", f"/members/{second['id']}", {"name": "Ny Namn"}, None, PURPOSE
    )
    assert change.status_code == 200
    assert membership.post(f"/members/{second['id']}/merge", {"into": real["id"]})[0] == 200
    assert reasons("SE") == []
    assert membership.post(f"/members/{second['id']}/merge/void", {})[0] == 200


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"left_on": TODAY, "reason": "exclusion"}, "left_on"),
        ({"joined_on": (clock.today() - timedelta(days=31)).isoformat()}, "joined_on"),
    ],
)
def test_welcome_officer_can_register_only_people_who_joined_recently(
    membership: Client, changes: Row, field: str
) -> None:
    token = token_of("officer", "1280", "membership:welcome")
    first_day = (clock.today() - timedelta(days=30)).isoformat()
    body = person_body(joined_on=first_day, personal_number=None)

    status, problem = membership.post("/members", {**body, **changes}, token=token)

    assert status == 422
    assert list(problem["errors"]) == [field]
    assert membership.post("/members", body, token=token)[0] == 201


def test_replayed_registration_does_not_reveal_where_member_was_transferred(
    membership: Client,
) -> None:
    today = clock.today().isoformat()
    body = {"unit": "1280", "joined_on": today, "source": "digital", "name": "Flytt Ek"}
    body["email"] = "flytt@example.org"
    officer = membership.token("membership:register", "1280")
    member = membership.send("POST", "/members", body, officer).json()
    move = {"unit": "0180", "on": today}
    assert membership.send("POST", f"/members/{member['id']}/transfer", move).ok

    replay = membership.send("POST", "/members", body, officer)

    assert replay.status_code == 409
    assert "unit" not in replay.json()
