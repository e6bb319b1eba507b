"""HTTP tests for the campaign and workplace routes."""

from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.campaign.client import Client
from tests.campaign.factories.campaigns import Row

TODAY = clock.today()
TOMORROW = TODAY + timedelta(days=1)
START = TODAY - timedelta(days=30)
NOTHING = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11"


def campaign_body(**changes: Any) -> Row:
    """Build the request body for a campaign."""
    body = {
        "id": str(uuid4()),
        "unit": "skane",
        "name": "Samtal på torget",
        "method": "mobilise",
        "starts_on": str(START),
        "ends_on": str(TOMORROW),
        "topics": ["skola", "vård"],
    }
    return {**body, **changes}


def conversation_body(**changes: Any) -> Row:
    """Build the request body for a conversation report."""
    body = {"unit": "1280", "arena": "door", "held_on": str(TODAY), "logged_by": "1"}
    return {"id": str(uuid4()), **body, **changes}


def test_campaign_can_be_created_shown_listed_and_ended(campaign: Client) -> None:
    body = campaign_body()
    first, again = (campaign.post("/campaigns", body) for _ in range(2))
    path = f"/campaigns/{body['id']}"
    shown = campaign.get(path)
    listed = campaign.get("/campaigns?unit=1280&method=mobilise")
    day = {"ended_on": str(TODAY)}
    ended = [campaign.post(f"{path}/end", day) for _ in range(2)]

    defaults: Row = {"text": None, "ended_on": None, "share_texts": [], "arguments": []}
    status, created = first
    assert status == 201
    assert created == {**body, **defaults}
    for status, found in (again, shown):
        assert status == 200
        assert found == created
    assert first[1] in listed[1]["items"]
    assert campaign.post("/campaigns", {**body, "name": "En annan"})[0] == 409
    assert ended == [(200, {**first[1], **day})] * 2
    assert campaign.post(f"{path}/end", {"ended_on": str(START)})[0] == 409


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"unit": "nowhere"}, "unit"),
        ({"name": ""}, "name"),
        ({"name": "x" * 201}, "name"),
        ({"name": "Ring 070-174 06 05"}, "name"),
        ({"name": "Skriv till anna@exempel.se"}, "name"),
        ({"method": "shouting"}, "method"),
        ({"starts_on": "2014-12-31"}, "starts_on"),
        ({"ends_on": "2016-01-01"}, "ends_on"),
        ({"topics": ["skola"] * 21}, "topics"),
        ({"topics": ["070-174 06 05"]}, "topics.0"),
        ({"goal": 5}, "goal"),
    ],
)
def test_invalid_campaign_returns_422_with_field_error(
    campaign: Client, changes: Row, field: str
) -> None:
    status, problem = campaign.post("/campaigns", campaign_body(**changes))
    assert status == 422
    assert set(problem["errors"]) == {field}


def test_campaign_progress_reflects_reported_conversations(campaign: Client) -> None:
    body = campaign_body()
    campaign.post("/campaigns", body)
    path = f"/campaigns/{body['id']}"
    campaign.post("/workplaces", {"unit": "1281", "name": "Bruket"})
    reports = [
        conversation_body(campaign_id=body["id"], count=5, topics=["skola"]),
        conversation_body(campaign_id=body["id"], unit="1280-rosengard", logged_by="2"),
        conversation_body(campaign_id=body["id"], arena="workplace", workplace="Bruket"),
    ]
    assert campaign.post("/conversations/batch", {"items": reports})[1]["created"] == 3
    goal_status, goal = campaign.call("PUT", f"{path}/goals/1280", {"target": 14})
    void = campaign.post(f"/conversations/{reports[0]['id']}/void", {"reason": "mistake"})
    status, progress = campaign.get(f"{path}/progress?unit=1280", unit="1280")
    _, silent = campaign.get(f"{path}/silent?days=30", unit="SE")

    assert goal_status == 200
    assert goal == {"campaign_id": body["id"], "unit": "1280", "target": 14}
    assert status == 200
    assert void[0] == 200
    assert progress == {
        "campaign_id": body["id"],
        "unit": "1280",
        "name": "1280",
        "target": 14,
        "conversations": 2,
        "share": pytest.approx(1 / 7),
        "volunteers": 2,
        "workplaces": 1,
        "children": [
            {
                "unit": "1280-rosengard",
                "name": "1280-Rosengard",
                "target": None,
                "conversations": 1,
                "share": None,
            }
        ],
    }
    assert silent == {
        "items": [{"unit": "1281", "name": "1281", "since": None, "days": 30}],
        "next": None,
    }


def test_conversation_with_invalid_campaign_or_workplace_is_refused(campaign: Client) -> None:
    body = campaign_body(ends_on=None)
    campaign.post("/campaigns", body)
    key = body["id"]
    before = (START - timedelta(days=1)).isoformat()

    for changes, field in (
        ({"campaign_id": NOTHING}, "campaign_id"),
        ({"campaign_id": key, "unit": "0180"}, "campaign_id"),
        ({"campaign_id": key, "held_on": before}, "campaign_id"),
        ({"workplace": "Ingenstans"}, "workplace"),
    ):
        status, problem = campaign.post("/conversations", conversation_body(**changes))
        assert status == 422
        assert set(problem["errors"]) == {field}
    assert campaign.get(f"/campaigns/{key}/progress")[1]["conversations"] == 0


def test_only_a_campaign_without_conversations_is_deleted(campaign: Client) -> None:
    unused = campaign_body()
    used = campaign_body()
    for body in (unused, used):
        campaign.post("/campaigns", body)
        campaign.call("PUT", f"/campaigns/{body['id']}/goals/1280", {"target": 5})
    campaign.post("/conversations", conversation_body(campaign_id=used["id"]))

    assert [campaign.call("DELETE", f"/campaigns/{body['id']}")[0] for body in (unused, used)] == [
        200,
        409,
    ]
    assert campaign.get(f"/campaigns/{unused['id']}")[0] == 404


def test_workplace_name_must_be_valid_and_unique(campaign: Client) -> None:
    body = {"id": str(uuid4()), "unit": "1280", "name": "Hamnen"}
    first, again = (campaign.post("/workplaces", body) for _ in range(2))
    other = campaign.post("/workplaces", {**body, "id": str(uuid4())})
    campaign.post(
        "/conversations", conversation_body(workplace="Hamnen", arena="workplace", count=3)
    )
    _, reached = campaign.get(f"/workplaces/reached?unit=1280&year={TODAY.year}")

    status, created = first
    assert status == 201
    assert created == body
    status, replayed = again
    assert status == 200
    assert replayed == body
    assert other[0] == 409
    assert body in campaign.get("/workplaces?unit=1280-rosengard")[1]["items"]
    assert reached["workplaces"] >= 1
    assert reached["conversations"] >= 3
    for name in ("", "x" * 201, "ring 0701740605", None):
        status, problem = campaign.post("/workplaces", {**body, "name": name})
        assert status == 422
        assert set(problem["errors"]) == {"name"}


def test_branch_token_is_limited_to_its_branch(campaign: Client) -> None:
    of_district = campaign_body()
    of_other = campaign_body(unit="1281")
    for body in (of_district, of_other):
        assert campaign.post("/campaigns", body)[0] == 201
    above, beside = (f"/campaigns/{body['id']}" for body in (of_district, of_other))
    ending = {"ended_on": str(TODAY)}

    def status(method: str, path: str, body: Any = None) -> int:
        result: int = campaign.call(method, path, body, unit="1280")[0]
        return result

    assert status("GET", above) == 200
    assert status("GET", beside) == 403
    assert status("GET", f"{above}/progress?unit=1280") == 200
    assert status("GET", f"{above}/silent?unit=1280") == 200
    assert status("GET", f"{beside}/progress?unit=1280") == 403
    for path in (f"{above}/progress", f"{above}/silent", "/campaigns", "/workplaces"):
        assert status("GET", path) == 200
        assert status("GET", f"{path}?unit=SE") == 403
    assert status("GET", "/workplaces/reached?unit=SE") == 403
    assert status("POST", f"{above}/end", ending) == 403
    assert status("PUT", f"{above}/goals/1280", {"target": 5}) == 200
    assert status("PUT", f"{above}/goals/skane", {"target": 5}) == 403
    assert status("POST", "/campaigns", campaign_body()) == 403
    assert status("POST", "/workplaces", {"unit": "1281", "name": "Skolan"}) == 403


def test_unknown_id_is_not_found(campaign: Client) -> None:
    for method, path, body in (
        ("GET", "", None),
        ("GET", "/progress", None),
        ("GET", "/silent", None),
        ("POST", "/end", {"ended_on": str(TODAY)}),
        ("PUT", "/goals/1280", {"target": 5}),
    ):
        assert campaign.call(method, f"/campaigns/{NOTHING}{path}", body)[0] == 404


@pytest.mark.parametrize(
    "path",
    [
        "/campaigns?unit=nowhere",
        "/workplaces?unit=nowhere",
        "/workplaces/reached?unit=nowhere",
    ],
)
def test_unknown_unit_in_query_is_rejected(campaign: Client, path: str) -> None:
    assert campaign.get(path)[0] == 422


def test_campaign_is_created_and_changed_together_with_its_goal(campaign: Client) -> None:
    body = {"id": str(uuid4()), "unit": "1280", "name": "Våren", "method": "listen"}
    body |= {"starts_on": str(clock.today()), "target": 100}
    path = f"/campaigns/{body['id']}"

    def target() -> int:
        return int(campaign.read(f"{path}/progress?unit=1280")["target"])

    assert campaign.post("/campaigns", body)[0] == 201
    assert target() == 100
    assert campaign.call("PATCH", path, {"target": 300, "ends_on": "2015-01-01"})[0] == 422
    assert target() == 100
    assert campaign.call("PATCH", path, {"target": 200})[0] == 200
    assert campaign.post("/campaigns", body)[0] == 200
    assert target() == 200


def test_edit_of_a_list_keeps_what_somebody_else_added(campaign: Client) -> None:
    body = {"unit": "1280", "name": "Våren", "method": "listen", "starts_on": str(clock.today())}
    path = f"/campaigns/{campaign.create('/campaigns', body)}"

    def add(*texts: str) -> tuple[int, Any]:
        return campaign.call("PATCH", path, {"arguments": texts, "earlier": {"arguments": []}})

    add("Fler bussar")
    assert add("Fler tåg")[1]["arguments"] == ["Fler bussar", "Fler tåg"]
    assert list(add("a", "b", "c", "d")[1]["errors"]) == ["arguments"]
