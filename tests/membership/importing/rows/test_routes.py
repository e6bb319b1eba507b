"""Tests that re-importing a register applies and reports only the differences."""

import pytest

from infra.core.errors import Invalid
from tests.membership.client import PURPOSE, Client
from tests.membership.factories.members import Row

SVEA = {
    "unit": "1280",
    "joined_on": "2020-03-04",
    "source": "import",
    "name": "Svea Provsson",
    "member_number": "104233",
    "phone": "070-174 06 20",
}


def find_member(membership: Client, **details: str) -> Row:
    body = {**details, "unit": "SE"}
    response = membership.send("POST", "/members/search", body, purpose=PURPOSE).json()
    (member,) = response["items"]
    result: Row = member
    return result


def test_update_changes_only_fields_that_differ(membership: Client) -> None:
    moved = {**SVEA, "unit": "0180", "email": "svea@example.org"}
    del moved["phone"]

    assert membership.import_rows(SVEA, preview=True) == ["created"]
    assert membership.import_rows(SVEA, SVEA) == ["created", "rejected"]
    assert membership.import_rows(moved, preview=True) == ["changed"]
    assert find_member(membership, phone="0701740620")["unit"] == "1280"
    assert membership.import_rows(moved) == ["changed"]
    assert membership.import_rows(moved) == ["unchanged"]
    assert membership.import_rows(SVEA) == ["changed"]

    member = find_member(membership, email="svea@example.org")
    assert member["unit"] == "1280"
    assert member["personal"]["phone"] == "+46701740620"


def test_rejected_row_changes_nothing(membership: Client) -> None:
    first = {**SVEA, "member_number": "7", "name": "Bo Ek", "phone": "070-174 06 21"}
    second = {**SVEA, "member_number": "8", "name": "Eva Ek", "phone": "070-174 06 22"}
    assert membership.import_rows(first, second) == ["created", "created"]

    as_the_second = {**second, "member_number": "7", "interests": ["skola"]}
    assert membership.import_rows(as_the_second) == ["rejected"]
    assert find_member(membership, phone="0701740621")["interests"] == []


def test_preview_does_not_reveal_existing_members(membership: Client) -> None:
    def answers(name: str, phone: str) -> list[str]:
        """Preview a batch that registers the same person three times. Return the results."""
        person = {**SVEA, "member_number": None, "name": name, "phone": phone}
        person["personal_number"] = "19800102-9811"
        items = [person, person, {**person, "source": "digital"}]
        return membership.import_rows(*items, preview=True)

    member = {**SVEA, "member_number": "12", "name": "Siv Ek", "phone": "070-174 06 24"}
    member["personal_number"] = "19800104-1238"
    assert membership.import_rows(member) == ["created"]
    assert answers("Siv Ek", "070-174 06 24") == answers("Ingen Alls", "070-174 06 25")


def test_importing_former_member_publishes_no_membership(membership: Client) -> None:
    head = membership.send("GET", "/events?limit=1").json()["head"]
    former = {
        **SVEA,
        "member_number": "9",
        "name": "Per Provsson",
        "phone": None,
        "email": "per@example.org",
        "left_on": "2022-01-31",
        "reason": "own_request",
    }

    assert membership.import_rows(former) == ["created"]

    member = find_member(membership, email="per@example.org")
    assert member["status"] == "left"
    assert member["left_on"] == "2022-01-31"
    events = membership.send("GET", f"/events?after={head}").json()["items"]
    types = {event["type"] for event in events if member["id"] in str(event)}
    assert types <= {"membership.member_changed.v1"}


@pytest.mark.parametrize("line_break", ["\n", "\r", "\x85", "\u2028"])
def test_name_with_line_break_is_refused_on_every_route(
    membership: Client, line_break: str
) -> None:
    member = {"unit": "1280", "joined_on": "2020-03-04", "source": "import", "name": "Bo Ek"}
    member_id = membership.send("POST", "/members", member).json()["id"]
    name = {"name": f"Bo{line_break}Bcc: x@example.org"}
    contact = {"unit": "1280", "email": "bo@example.org", **name}
    prospect = {**contact, "source": "conversation", "consent_at": "2024-03-01T12:00:00Z"}
    interest = {**contact, "token": "k" * 32, "wish": "join", "consent": True}

    results = [
        membership.send("POST", "/members", member | name).json(),
        membership.send("PATCH", f"/members/{member_id}", name, purpose=PURPOSE).json(),
        membership.send("POST", "/prospects", prospect).json(),
        membership.send("POST", "/interest", interest).json(),
    ]
    results += membership.post("/members/batch", {"items": [member | name]})[1]["results"]
    with pytest.raises(Invalid) as refusal:
        membership.import_rows(member | name)
    results.append({"errors": refusal.value.errors})

    assert ["line break" in result["errors"]["name"][0] for result in results] == [True] * 6


def test_address_with_swedish_letters_is_stored(membership: Client) -> None:
    row = {"unit": "1280", "joined_on": "2020-03-04", "name": "Åsa Ås", "email": "åsa@Umeå.se"}

    assert membership.import_rows(row) == ["created"]
    assert find_member(membership, email="åsa@umeå.se")["personal"]["email"] == "åsa@umeå.se"
