"""Tests what the call lists write to the access log, and that the search says when it is cut."""

from infra.localisation import clock
from tests.membership.client import Client


def test_lists_and_search_are_logged_but_counts_are_not(membership: Client) -> None:
    today = str(clock.today())
    body = {"unit": "1280", "source": "digital", "joined_on": today, "name": "Tyra Provsson"}
    _, member = membership.post("/members", body)

    assert membership.get("/call-list/counts")["newcomers"] == 1
    membership.get("/call-list?list=newcomers", purpose="Välkomna")
    (hit,) = membership.with_purpose("/call-list/search", {"name": "tyr"}, purpose="Söka").json()[
        "items"
    ]

    assert hit["id"] == member["id"]
    assert hit["branch_name"] == "Malmö"
    log = membership.access_log(member["id"])
    entries = [(access["what"], access["purpose"]) for access in log]
    assert entries == [("list", "Välkomna"), ("search", "Söka")]


def test_search_says_when_more_people_match(membership: Client) -> None:
    body = {"unit": "1281", "consent_at": clock.rfc3339(clock.now()), "source": "union"}
    for number in range(51):
        assert membership.post("/prospects", {**body, "name": f"Bo {number}"})[0] == 201

    hits = membership.with_purpose("/call-list/search", {"name": "Bo"}, purpose="Söka").json()
    assert len(hits["items"]) == 50
    assert hits["truncated"] is True


def test_prospect_with_a_members_id_reveals_no_member(membership: Client) -> None:
    body = {"unit": "0180", "source": "digital", "joined_on": str(clock.today())}
    _, member = membership.post("/members", {**body, "name": "Hemlig Provsson"})
    body = {"unit": "1282", "consent_at": clock.rfc3339(clock.now()), "source": "union"}
    assert membership.post("/prospects", {**body, "id": member["id"], "name": "Lur"})[0] == 201

    listed = membership.get("/call-list?unit=1282", purpose="Ringa")
    hits = membership.with_purpose(
        "/call-list/search", {"unit": "1282", "name": "Lur"}, purpose="Söka"
    ).json()

    for (person,) in (listed["items"], hits["items"]):
        assert person["contact"]["name"] == "Lur"
        assert person["member"] is None
