"""Tests that re-importing a register applies and reports only the differences."""

from typing import Any

import pytest

from tests.membership.factories.members import Row
from tests.support.process import TIMEOUT_SECONDS, Running

SCOPES = "membership:read membership:write membership:personal events:read"
SVEA = {
    "unit": "1280",
    "joined_on": "2020-03-04",
    "source": "import",
    "name": "Svea Provsson",
    "member_number": "104233",
    "phone": "070-174 06 20",
}


def send_json(membership: Running, method: str, path: str, body: Any = None, **headers: str) -> Any:
    token = membership.token(SCOPES)
    response = membership.http.request(
        method,
        membership.url("membership") + path,
        json=body,
        headers={"Authorization": f"Bearer {token}", **headers},
        timeout=TIMEOUT_SECONDS,
    )
    return response.json()


def post_rows(membership: Running, *rows: Row, **options: bool) -> list[str]:
    """Send the rows as an update batch and return each row's status."""
    body = {"items": rows, "update": True, **options}
    response = send_json(membership, "POST", "/members/batch", body, **{"X-Purpose": "Import"})
    return [result["status"] for result in response["results"]]


def find_member(membership: Running, **details: str) -> Row:
    body = {**details, "unit": "SE"}
    response = send_json(membership, "POST", "/members/search", body, **{"X-Purpose": "Kontroll"})
    (member,) = response["members"]
    result: Row = member
    return result


def test_update_changes_only_fields_that_differ(membership: Running) -> None:
    moved = {**SVEA, "unit": "0180", "email": "svea@example.org"}
    del moved["phone"]

    assert post_rows(membership, SVEA, dry_run=True) == ["created"]
    assert post_rows(membership, SVEA, SVEA) == ["created", "exists"]
    assert post_rows(membership, moved, dry_run=True) == ["changed"]
    assert find_member(membership, phone="0701740620")["unit"] == "1280"
    assert post_rows(membership, moved) == ["changed"]
    assert post_rows(membership, moved, SVEA) == ["exists", "changed"]

    member = find_member(membership, email="svea@example.org")
    assert (member["unit"], member["personal"]["phone"]) == ("1280", "+46701740620")
    log = send_json(
        membership, "GET", f"/members/{member['id']}/access-log", **{"X-Purpose": "Insyn"}
    )["items"]
    assert ("patch", "Import") in [(each["what"], each["purpose"]) for each in log]


def test_rejected_row_changes_nothing(membership: Running) -> None:
    first = {**SVEA, "member_number": "7", "name": "Bo Ek", "phone": "070-174 06 21"}
    second = {**SVEA, "member_number": "8", "name": "Eva Ek", "phone": "070-174 06 22"}
    assert post_rows(membership, first, second) == ["created", "created"]

    as_the_second = {**second, "member_number": "7", "interests": ["skola"]}
    assert post_rows(membership, as_the_second) == ["rejected"]
    assert find_member(membership, phone="0701740621")["interests"] == []


def test_dry_run_returns_random_ids_for_new_members(membership: Running) -> None:
    row = {**SVEA, "member_number": None, "phone": None, "personal_number": "19800102-9811"}
    body = {"items": [row], "dry_run": True}
    answers = [send_json(membership, "POST", "/members/batch", body) for _ in range(2)]
    (first,), (second,) = (answer["results"] for answer in answers)
    assert first["status"] == second["status"] == "created", first
    assert first["id"] != second["id"]


def test_dry_run_does_not_reveal_existing_members(membership: Running) -> None:
    def answers(name: str, phone: str) -> list[Row]:
        """Dry-run a batch that registers the same person three times. Return the results."""
        person = {**SVEA, "member_number": None, "name": name, "phone": phone}
        person["personal_number"] = "19800102-9811"
        items = [person, person, {**person, "source": "digital"}]
        response = send_json(
            membership, "POST", "/members/batch", {"items": items, "dry_run": True}
        )
        return [{**result, "id": None} for result in response["results"]]

    member = {**SVEA, "member_number": "12", "name": "Siv Ek", "phone": "070-174 06 24"}
    member["personal_number"] = "19800104-1238"
    assert post_rows(membership, member) == ["created"]
    assert answers("Siv Ek", "070-174 06 24") == answers("Ingen Alls", "070-174 06 25")


def test_unchanged_import_row_is_recorded_in_access_log(membership: Running) -> None:
    row = {**SVEA, "member_number": "11", "name": "Ida Ek", "phone": "070-174 06 23"}
    assert post_rows(membership, row) == ["created"]
    assert post_rows(membership, row, dry_run=True) == ["exists"]
    member = find_member(membership, phone="0701740623")
    path = f"/members/{member['id']}/access-log"
    log = send_json(membership, "GET", path, **{"X-Purpose": "Insyn"})["items"]
    assert [each["what"] for each in log].count("patch") == 1


@pytest.mark.parametrize("dry_run", [False, True])
def test_rejected_import_row_is_recorded_in_access_log(membership: Running, dry_run: bool) -> None:
    row = {**SVEA, "member_number": f"12-{dry_run}", "phone": None}
    member = send_json(membership, "POST", "/members", row)
    early = {**row, "paid_until": "2001-12-31"}
    body = {"items": [early], "update": True, "dry_run": dry_run}

    (result,) = send_json(membership, "POST", "/members/batch", body, **{"X-Purpose": "Sök"})[
        "results"
    ]

    assert (result["status"], list(result["errors"])) == ("rejected", ["paid_until"])
    path = f"/members/{member['id']}/access-log"
    log = send_json(membership, "GET", path, **{"X-Purpose": "Insyn"})["items"]
    assert [each["purpose"] for each in log] == ["Sök", "Insyn"]


def test_importing_former_member_publishes_no_events(membership: Running) -> None:
    head = send_json(membership, "GET", "/events?limit=1")["head"]
    former = {
        **SVEA,
        "member_number": "9",
        "name": "Per Provsson",
        "phone": None,
        "email": "per@example.org",
        "left_on": "2022-01-31",
        "reason": "own_request",
    }

    assert post_rows(membership, former) == ["created"]

    member = find_member(membership, email="per@example.org")
    assert (member["status"], member["left_on"]) == ("left", "2022-01-31")
    events = send_json(membership, "GET", f"/events?after={head}")["items"]
    assert member["id"] not in str(events)


@pytest.mark.parametrize("changes", [{"left_on": "2022-01-31"}, {"reason": "death"}])
def test_row_for_former_member_requires_leave_date_and_reason(
    membership: Running, changes: Row
) -> None:
    assert post_rows(membership, {**SVEA, **changes}) == ["rejected"]


def test_update_requires_purpose_header(membership: Running) -> None:
    response = send_json(membership, "POST", "/members/batch", {"items": [SVEA], "update": True})
    assert set(response["errors"]) == {"X-Purpose"}


@pytest.mark.parametrize("line_break", ["\n", "\r", "\x85", "\u2028"])
def test_name_with_line_break_is_refused_on_every_route(
    membership: Running, line_break: str
) -> None:
    member = {"unit": "1280", "joined_on": "2020-03-04", "source": "import", "name": "Bo Ek"}
    member_id = send_json(membership, "POST", "/members", member)["id"]
    name = {"name": f"Bo{line_break}Bcc: x@example.org"}
    contact = {"unit": "1280", "email": "bo@example.org", **name}
    prospect = {**contact, "source": "conversation", "consent_at": "2024-03-01T12:00:00Z"}
    interest = {**contact, "key": "k" * 32, "wish": "join", "consent": True}

    results = [
        send_json(membership, "POST", "/members", member | name),
        send_json(membership, "PATCH", f"/members/{member_id}", name, **{"X-Purpose": "Rättelse"}),
        send_json(membership, "POST", "/prospects", prospect),
        send_json(membership, "POST", "/interest", interest),
    ]
    for update in (False, True):
        body = {"items": [member | name], "update": update}
        batch = send_json(membership, "POST", "/members/batch", body, **{"X-Purpose": "Import"})
        results += batch["results"]

    assert ["line break" in each["errors"]["name"][0] for each in results] == [True] * 6


def test_address_with_swedish_letters_is_stored(membership: Running) -> None:
    row = {"unit": "1280", "joined_on": "2020-03-04", "name": "Åsa Ås", "email": "åsa@Umeå.se"}

    assert post_rows(membership, row) == ["created"]
    assert find_member(membership, email="åsa@umeå.se")["personal"]["email"] == "åsa@umeå.se"
