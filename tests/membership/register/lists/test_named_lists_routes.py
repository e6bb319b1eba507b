"""Tests what each caller sees of the lists, and what is recorded."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra import clock
from infra.security.caller import Person
from tests.membership.factories.members import Row, personal_number_of
from tests.membership.requests import get, post, post_member
from tests.support.process import TIMEOUT_SECONDS, Running
from tests.support.workbooks import cells

NAMES, CONTACTS = "membership:read membership:names", "membership:read membership:contacts"
PHONE = "+46701740627"


def send(
    membership: Running, path: str, scopes: str, unit: str = "1280", body: Row | None = None
) -> Any:
    headers = {"Authorization": f"Bearer {membership.token(scopes, unit)}", "X-Purpose": "Lista"}
    method, address = "POST" if body else "GET", membership.url("membership") + path
    return membership.http.request(
        method, address, json=body, headers=headers, timeout=TIMEOUT_SECONDS
    )


def names(response: Any) -> list[str]:
    return [each["name"] for each in response.json()["items"]]


@pytest.fixture(scope="module")
def people(membership: Running) -> dict[str, str]:
    address = {"street": "Storgatan 1", "postal_code": "211 34", "city": "Malmö"}
    people = {
        "Åsa": post_member(membership, name="Åsa Provgren", phone=PHONE, **address),
        "Bo": post_member(membership, name="Bo Provgren"),
        "Vera": post_member(membership, name="Vera Provgren", protected=True),
        "Nils": post_member(membership, name="Nils Provgren"),
    }
    leaving = {"left_on": str(clock.today()), "reason": "death"}
    assert post(membership, f"/members/{people['Nils']['id']}/leave", leaving)[0] == 200
    return {name: member["id"] for name, member in people.items()}


@pytest.mark.parametrize(
    ("unit", "expected"), [("1280", {"Bo", "Vera"}), ("skane", {"Bo"}), ("0180", set())]
)
def test_names_by_id_leave_out_protected_and_foreign_members(
    membership: Running, people: dict[str, str], unit: str, expected: set[str]
) -> None:
    body = {"members": [people["Bo"], people["Vera"], str(uuid4())]}
    response = send(membership, "/names/search", NAMES, unit, body)
    assert set(names(response)) == {f"{name} Provgren" for name in expected}


@pytest.mark.parametrize(("unit", "count"), [("1280", 3), ("skane", 2), ("SE", 2)])
def test_protected_member_appears_only_in_own_unit(
    membership: Running, people: dict[str, str], unit: str, count: int
) -> None:
    listed = send(membership, "/member-list?unit=1280&order=name", NAMES, unit)
    search = send(membership, "/member-list/search", NAMES, unit, {"name": "provgren"})
    counts = send(membership, "/member-list/counts?unit=1280", NAMES, unit).json()
    export = send(membership, "/member-list.xlsx?unit=1280", "membership:export", unit)
    _, *sheet = cells(export.content)
    after = send(
        membership, f"/member-list?unit=1280&order=name&cursor={people['Vera']}", NAMES, unit
    )

    assert len(names(listed)) == len(names(search)) == counts["all"] == len(sheet) == count
    assert after.status_code == (200 if unit == "1280" else 422)


@pytest.mark.usefixtures("people")
def test_names_scope_gives_no_details_or_former_members(membership: Running) -> None:
    for path, body in (
        ("/member-list", None),
        ("/member-list/search", {"name": "Provgren"}),
    ):
        assert PHONE in send(membership, path, CONTACTS, body=body).text
        items = send(membership, path, NAMES, body=body).json()["items"]
        assert [each["details"] for each in items] == [None] * 3
    for path, body in (
        ("/member-list?member_list=left", None),
        ("/member-list/search", {"phone": PHONE}),
    ):
        assert len(names(send(membership, path, CONTACTS, body=body))) == 1
        assert send(membership, path, NAMES, body=body).status_code == 403
    number = {"personal_number": personal_number_of("19800102")}
    assert send(membership, "/member-list/search", CONTACTS, body=number).status_code == 403


def test_only_shown_members_are_logged(membership: Running) -> None:
    shown, sorted_only = (post_member(membership, unit="0180", name=name) for name in ("Al", "Ör"))

    def logged(member: Row) -> list[str]:
        log = send(membership, f"/members/{member['id']}/access-log", "membership:personal", "0180")
        return [each["what"] for each in log.json()["items"] if each["what"] != "access_log"]

    send(membership, "/member-list?order=name&limit=1", NAMES, "0180")
    send(membership, "/member-list/search", NAMES, "0180", {"name": "Al"})
    send(membership, "/names/search", NAMES, "0180", {"members": [shown["id"]]})
    send(membership, "/member-list.xlsx", "membership:export", "0180")

    assert logged(shown) == ["list", "search", "list", "export"]
    assert logged(sorted_only) == ["export"]
    audit = get(membership, "/audit?unit=0180")["items"]
    assert [(each["kind"], each["member_id"]) for each in audit] == [("list_exported", None)]


@pytest.mark.usefixtures("people")
def test_export_has_addresses_in_order_of_name(membership: Running) -> None:
    header, *sheet = cells(send(membership, "/member-list.xlsx", "membership:export").content)
    rows = [dict(zip(header, row, strict=True)) for row in sheet]

    assert [row["Namn"] for row in rows] == ["Bo Provgren", "Vera Provgren", "Åsa Provgren"]
    assert (rows[2]["Telefon"], rows[2]["Gatuadress"]) == (PHONE, "Storgatan 1")
    assert [row["Skyddad identitet"] for row in rows] == [False, True, False]


def test_export_needs_the_passkey_again(membership: Running) -> None:
    registrar = post_member(membership, unit="1281")["id"]
    held = {"member_id": registrar, "unit": "1281", "role": "registrar", "started_on": "2025-01-02"}
    assert post(membership, "/assignments", held)[0] == 201
    long_ago = clock.now() - timedelta(minutes=6)
    person = Person(UUID(registrar), uuid4(), ("registrar",), "1281", long_ago)
    token = membership.token("membership:export", "1281", subject=registrar, person=person)
    headers = {"Authorization": f"Bearer {token}", "X-Purpose": "Lista"}

    address = membership.url("membership") + "/member-list.xlsx"
    refusal = membership.http.get(address, headers=headers, timeout=TIMEOUT_SECONDS)

    assert refusal.json()["needs"] == "confirmation"
