"""Tests what each caller sees of the lists, and what is recorded."""

import csv
import io
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.localisation import clock
from infra.security.caller import Person
from infra.transport.http.exports import PAGE_ROWS
from tests.membership.client import Client
from tests.membership.factories.members import Row, personal_number_of
from tests.support.process import TIMEOUT_SECONDS
from tests.support.workbooks import cells

NAMES = "membership:read membership:names"
CONTACTS = "membership:read membership:contacts"
PHONE = "+46701740627"


def names(response: Any) -> list[str]:
    return [member["name"] for member in response.json()["items"]]


@pytest.fixture(scope="module")
def people(membership: Client) -> dict[str, str]:
    address = {"street": "Storgatan 1", "postal_code": "211 34", "city": "Malmö"}
    people = {
        "Åsa": membership.post_member(name="Åsa Provgren", phone=PHONE, **address),
        "Bo": membership.post_member(name="Bo Provgren"),
        "Vera": membership.post_member(name="Vera Provgren"),
        "Nils": membership.post_member(name="Nils Provgren"),
    }
    leaving = {"left_on": str(clock.today()), "reason": "death"}
    assert membership.post(f"/members/{people['Nils']['id']}/leave", leaving)[0] == 200
    return {name: member["id"] for name, member in people.items()}


@pytest.mark.parametrize(
    ("unit", "expected"), [("1280", {"Bo", "Vera"}), ("skane", {"Bo", "Vera"}), ("0180", set())]
)
def test_names_by_id_leave_out_foreign_members(
    membership: Client, people: dict[str, str], unit: str, expected: set[str]
) -> None:
    body = {"members": [people["Bo"], people["Vera"], str(uuid4())]}
    response = membership.with_purpose("/names/search", body, token=membership.token(NAMES, unit))
    assert set(names(response)) == {f"{name} Provgren" for name in expected}


@pytest.mark.usefixtures("people")
@pytest.mark.parametrize("unit", ["1280", "SE"])
def test_list_search_count_and_export_agree(membership: Client, unit: str) -> None:
    listed = membership.with_purpose(
        "/member-list?unit=1280&order=name", token=membership.token(NAMES, unit)
    )
    search = membership.with_purpose(
        "/member-list/search", {"name": "provgren"}, token=membership.token(NAMES, unit)
    )
    counts = membership.with_purpose(
        "/member-list/counts?unit=1280", token=membership.token(NAMES, unit)
    ).json()
    export = membership.with_purpose(
        "/member-list.xlsx?unit=1280", token=membership.token("membership:export", unit)
    )
    _, *sheet = cells(export.content)

    assert len(names(listed)) == len(names(search)) == counts["all"] == len(sheet) == 3


@pytest.mark.usefixtures("people")
def test_names_scope_gives_no_details_or_former_members(membership: Client) -> None:
    for path, body in (
        ("/member-list", None),
        ("/member-list/search", {"name": "Provgren"}),
    ):
        assert (
            PHONE
            in membership.with_purpose(path, body, token=membership.token(CONTACTS, "1280")).text
        )
        items = membership.with_purpose(path, body, token=membership.token(NAMES, "1280")).json()[
            "items"
        ]
        assert [member["details"] for member in items] == [None] * 3
    for path, body in (
        ("/member-list?member_list=left", None),
        ("/member-list/search", {"phone": PHONE}),
    ):
        assert (
            len(
                names(membership.with_purpose(path, body, token=membership.token(CONTACTS, "1280")))
            )
            == 1
        )
        assert (
            membership.with_purpose(path, body, token=membership.token(NAMES, "1280")).status_code
            == 403
        )
    number = {"personal_number": personal_number_of("19800102")}
    assert (
        membership.with_purpose(
            "/member-list/search", number, token=membership.token(CONTACTS, "1280")
        ).status_code
        == 403
    )


def test_only_shown_members_are_logged(membership: Client) -> None:
    shown, sorted_only = (membership.post_member(unit="0180", name=name) for name in ("Al", "Ör"))

    def logged(member: Row) -> list[str]:
        return [access["what"] for access in membership.access_log(member["id"])]

    membership.with_purpose(
        "/member-list?order=name&limit=1", token=membership.token(NAMES, "0180")
    )
    membership.with_purpose(
        "/member-list/search", {"name": "Al"}, token=membership.token(NAMES, "0180")
    )
    membership.with_purpose(
        "/names/search", {"members": [shown["id"]]}, token=membership.token(NAMES, "0180")
    )
    membership.with_purpose(
        "/member-list.xlsx", token=membership.token("membership:export", "0180")
    )

    assert logged(shown) == ["list", "search", "list", "export"]
    assert logged(sorted_only) == ["export"]
    audit = membership.get("/audit?unit=0180")["items"]
    assert [(entry["kind"], entry["member_id"]) for entry in audit] == [("list_exported", None)]


@pytest.mark.usefixtures("people")
def test_export_has_addresses_in_order_of_name(membership: Client) -> None:
    header, *sheet = cells(
        membership.with_purpose(
            "/member-list.xlsx", token=membership.token("membership:export", "1280")
        ).content
    )
    rows = [dict(zip(header, row, strict=True)) for row in sheet]

    assert [row["Namn"] for row in rows] == ["Bo Provgren", "Vera Provgren", "Åsa Provgren"]
    assert rows[2]["Telefon"] == PHONE
    assert rows[2]["Gatuadress"] == "Storgatan 1"


def test_csv_export_of_several_pages_has_and_logs_every_member_once(membership: Client) -> None:
    unit = "1480"
    members = [
        {"id": str(uuid4()), "unit": unit, "name": f"Sida {number}", "joined_on": "2024-05-06"}
        for number in range(PAGE_ROWS + 2)
    ]
    requests = [{**member, "source": "digital"} for member in members]
    assert membership.post("/members/batch", {"items": requests})[0] == 200
    earlier_audit = membership.get(f"/audit?unit={unit}")["items"]

    export = membership.with_purpose(
        "/member-list.csv", token=membership.token("membership:export", unit)
    )

    text = export.content.decode()
    assert text.rfind("\ufeff") == 0, "Excel needs a byte order mark, and only one"
    rows = list(csv.DictReader(io.StringIO(text[1:])))
    assert sorted(row["Namn"] for row in rows) == sorted(member["name"] for member in members)
    ids = sorted(member["id"] for member in members)
    for member_id in (ids[0], ids[-1]):  # One from each page.
        assert [access["what"] for access in membership.access_log(member_id)] == ["export"]
    audit = membership.get(f"/audit?unit={unit}")["items"]
    assert [entry["kind"] for entry in audit if entry not in earlier_audit] == ["list_exported"]


@pytest.mark.parametrize("path", ["/member-list.xlsx", "/member-list.csv"])
def test_export_needs_the_passkey_again(membership: Client, path: str) -> None:
    registrar = membership.post_member(unit="1281")["id"]
    held = {"member_id": registrar, "unit": "1281", "role": "registrar", "started_on": "2025-01-02"}
    assert membership.post("/roles", held)[0] == 201
    long_ago = clock.now() - timedelta(minutes=6)
    person = Person(UUID(registrar), uuid4(), ("registrar",), "1281", long_ago)
    token = membership.token("membership:export", "1281", subject=registrar, person=person)
    headers = {"Authorization": f"Bearer {token}", "X-Purpose": "Lista"}

    address = membership.url("membership") + path
    refusal = membership.http.get(address, headers=headers, timeout=TIMEOUT_SECONDS)

    assert refusal.json()["type"] == "confirmation_needed"
