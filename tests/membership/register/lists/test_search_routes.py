"""Tests searching by name, number or e-mail address within the caller's units."""

import sqlite3
from contextlib import closing
from typing import Any
from uuid import uuid4

import pytest

from tests.membership.client import PURPOSE, Client
from tests.membership.factories.members import Row

SCOPES = "membership:read membership:personal"


def search(membership: Client, from_unit: str = "1280", **details: Any) -> tuple[int, Row]:
    response = membership.with_purpose(
        "/members/search", details, token=membership.token(SCOPES, from_unit)
    )
    return response.status_code, response.json()


def names(membership: Client, from_unit: str = "1280", **details: Any) -> list[str]:
    status, response = search(membership, from_unit, **details)
    assert status == 200, response
    return [member["personal"]["name"] for member in response["items"]]


@pytest.fixture(scope="module")
def svea(membership: Client) -> Row:
    body = {
        "unit": "1280",
        "joined_on": "2024-05-06",
        "source": "digital",
        "name": "Sigrun Sjögård-Ek",
        "phone": "070-174 06 15",
        "email": "Sigrun@example.org",
        "personal_number": "19800102-1230",
    }
    return membership.post("/members", body)[1]


@pytest.mark.parametrize(
    "details",
    [
        {"name": "sigrun"},
        {"name": "SJÖGÅRD"},
        {"name": "ek sigrun"},
        {"phone": "0701740615"},
        {"email": "sigrun@EXAMPLE.org"},
        {"personal_number": "800102-1230"},
        {"name": "Ek", "phone": "+46 70 174 06 15"},
    ],
)
def test_member_is_found_by_any_search_field(membership: Client, svea: Row, details: Row) -> None:
    assert names(membership, **details) == ["Sigrun Sjögård-Ek"]


def test_search_excludes_non_matches_and_other_units(membership: Client, svea: Row) -> None:
    assert names(membership, name="Sigrid") == []
    assert names(membership, name="Sigrun", phone="0701740616") == []
    assert names(membership, "0180", name="Sigrun") == []
    assert search(membership, "0180", name="Sigrun", unit="1280")[0] == 403
    assert set(search(membership)[1]["errors"]) == {"name"}
    assert set(search(membership, name="?")[1]["errors"]) == {"name"}


def test_search_is_treated_as_access_to_personal_data(membership: Client, svea: Row) -> None:
    names(membership, name="Sigrun")
    log = membership.access_log(svea["id"])
    assert ("search", PURPOSE) in [(access["what"], access["purpose"]) for access in log]
    token = membership.token("membership:read membership:write")
    assert membership.post("/members/search", {"name": "Sigrun"}, token=token)[0] == 403


@pytest.mark.parametrize("path", ["/members/search", "/member-list/search"])
@pytest.mark.parametrize("number", [{"personal_number": "800102-1230"}, {"member_number": "7"}])
def test_search_by_number_needs_the_scope_that_shows_numbers(
    membership: Client, path: str, number: Row
) -> None:
    token = membership.token("membership:read membership:contacts")

    response = membership.with_purpose(path, number, token)

    assert "lacks the scope membership:personal" in response.text


def test_search_results_are_truncated_to_fifty_matches(membership: Client) -> None:
    member = {"unit": "1281", "joined_on": "2024-05-06", "source": "digital", "name": "Ulf Lund"}
    for count, truncated in ((50, False), (1, True)):
        membership.post(
            "/members/batch",
            {"items": [member | {"id": str(uuid4())} for _ in range(count)]},
        )
        response = search(membership, "1281", name="ulf")[1]
        assert len(response["items"]) == 50
        assert response["truncated"] == truncated


def test_prospect_search_is_limited_to_the_callers_unit(membership: Client) -> None:
    person = {"name": "Karin Åberg", "phone": "+46701740617", "email": None}
    body = {"unit": "1280", "consent_at": "2024-05-06T12:00:00Z", "source": "union", **person}
    membership.post("/prospects", body)

    for details in ({"name": "Kar aberg"}, {"phone": "070-174 06 17"}):
        own, other = (
            membership.with_purpose(
                "/call-list/search", details, token=membership.token(SCOPES, unit)
            ).json()["items"]
            for unit in ("1280", "0180")
        )
        assert [hit["contact"] for hit in own] == [person]
        assert other == []
    query = "SELECT what, purpose FROM access_log a JOIN prospect p ON p.id = a.member_id"
    with closing(sqlite3.connect(next(membership.log.parent.rglob("membership.db")))) as database:
        assert database.execute(query).fetchall() == [("search", PURPOSE)] * 2
