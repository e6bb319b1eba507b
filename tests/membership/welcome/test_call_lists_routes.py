"""Tests what the call lists write to the access log, and that the search says when it is cut."""

from typing import Any

from infra import clock
from tests.membership.requests import post
from tests.support.process import TIMEOUT_SECONDS, Running


def send(membership: Running, path: str, purpose: str | None, body: object = None) -> Any:
    headers = {"Authorization": f"Bearer {membership.token()}"}
    headers |= {"X-Purpose": purpose} if purpose else {}
    address = membership.url("membership") + path
    response = membership.http.request(
        "POST" if body else "GET", address, json=body, headers=headers, timeout=TIMEOUT_SECONDS
    )
    assert response.ok, response.text
    return response.json()


def test_lists_and_search_are_logged_but_counts_are_not(membership: Running) -> None:
    today = str(clock.today())
    body = {"unit": "1280", "source": "digital", "joined_on": today, "name": "Tyra Provsson"}
    _, member = post(membership, "/members", body)

    assert send(membership, "/call-list/counts", None)["newcomers"] == 1
    send(membership, "/call-list?list=newcomers", "Välkomna")
    (hit,) = send(membership, "/call-list/search", "Söka", {"name": "tyr"})["items"]

    assert (hit["id"], hit["branch_name"]) == (member["id"], "Malmö")
    log = send(membership, f"/members/{member['id']}/access-log", "Granska")["items"]
    entries = [(each["what"], each["purpose"]) for each in log if each["what"] != "access_log"]
    assert entries == [("list", "Välkomna"), ("search", "Söka")]


def test_search_says_when_more_people_match(membership: Running) -> None:
    body = {"unit": "1281", "consent_at": clock.rfc3339(clock.now()), "source": "union"}
    for number in range(51):
        assert post(membership, "/prospects", {**body, "name": f"Bo {number}"})[0] == 201

    hits = send(membership, "/call-list/search", "Söka", {"name": "Bo"})
    assert (len(hits["items"]), hits["truncated"]) == (50, True)


def test_prospect_with_a_members_id_reveals_no_member(membership: Running) -> None:
    body = {"unit": "0180", "source": "digital", "joined_on": str(clock.today())}
    _, member = post(membership, "/members", {**body, "name": "Hemlig Provsson"})
    body = {"unit": "1282", "consent_at": clock.rfc3339(clock.now()), "source": "union"}
    assert post(membership, "/prospects", {**body, "id": member["id"], "name": "Lur"})[0] == 201

    listed = send(membership, "/call-list?unit=1282", "Ringa")
    hits = send(membership, "/call-list/search", "Söka", {"unit": "1282", "name": "Lur"})

    for (person,) in (listed["items"], hits["items"]):
        assert (person["contact"]["name"], person["member"]) == ("Lur", None)
