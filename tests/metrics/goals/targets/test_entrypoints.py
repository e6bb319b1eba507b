"""Tests setting targets over HTTP as the party board, a district and a branch."""

from typing import Any

import pytest

from tests.metrics.client import Client
from tests.support.process import eventually

RECRUITED = "/targets/members_recruited/2027"


def put_target(client: Client, unit: str, body: dict[str, Any], token_unit: str = "SE") -> int:
    return client.request("PUT", f"{RECRUITED}/{unit}", body, token_unit).status_code


def test_unit_can_set_only_its_local_target(client: Client) -> None:
    assigned = {"target": 40}
    own = {"target": 60, "local": True}
    for unit, above in (("1280", "skane"), ("skane", "SE")):
        assert put_target(client, unit, assigned, token_unit=unit) == 403
        assert put_target(client, unit, own, token_unit=unit) == 200
        assert put_target(client, unit, assigned, token_unit=above) == 200
    assert put_target(client, "SE", assigned, token_unit="skane") == 403


@pytest.mark.parametrize(
    ("change", "own_status"),
    [
        ({"baseline": {"value": 100, "source": "Årsmötet"}}, 403),
        ({"baseline": None}, 403),
        ({"target": 5}, 403),
        ({"target": None}, 403),
        ({"local_target": 5}, 200),
    ],
)
def test_only_parent_unit_can_change_baseline_or_assigned_target(
    client: Client, change: dict[str, Any], own_status: int
) -> None:
    body = {"goals": [{"key": "members_left", **change}]}
    responses = [
        client.request("PATCH", "/targets/2033/1280", body, of) for of in ("1280", "skane")
    ]
    assert [response.status_code for response in responses] == [own_status, 200]


@pytest.mark.parametrize(
    ("refused", "status", "field"),
    [
        ({"target": 10_001}, 409, "target"),
        ({"local_target": 1.5}, 422, "goals.1.local_target"),
        ({"baseline": {"value": 1.5, "source": "x"}}, 422, "goals.1.baseline.value"),
        ({"baseline": {"value": "many", "source": "x"}}, 422, "goals.1.baseline.value"),
        ({"baseline": {"value": 1}}, 422, "goals.1.baseline.source"),
    ],
)
def test_refused_change_stores_none_of_the_others(
    client: Client, refused: dict[str, Any], status: int, field: str
) -> None:
    valid = {"key": "conversations", "target": 7, "baseline": {"value": 5, "source": "Årsmötet"}}
    body = {"goals": [valid, {"key": "members_recruited", **refused}]}
    response = client.request("PATCH", "/targets/2035/gotland", body)
    assert response.status_code == status
    assert list(response.json()["errors"]) == [field]
    assert client.get("/target-changes?unit=gotland&year=2035").json()["items"] == []


def test_party_target_is_divided_among_districts(client: Client) -> None:
    path = f"{RECRUITED}/SE/break-down"
    for token_unit in ("skane", "1280"):
        refused = client.request("POST", path, {"by": "even"}, unit=token_unit)
        assert refused.status_code == 403
    client.request("DELETE", f"{RECRUITED}/SE")
    result = client.request("POST", path, {"by": "population"}).json()
    assert result["target"] == 10_000
    assert len(result["children"]) == 26
    assert sum(child["target"] for child in result["children"]) == 10_000

    assigned = {child["unit"]: child["target"] for child in result["children"]}
    refused = client.request("PUT", f"{RECRUITED}/skane", {"target": assigned["skane"] + 1})
    assert refused.status_code == 409
    assert refused.json()["left"] == assigned["skane"]
    assert refused.json()["goal"] == "members_recruited"
    assert put_target(client, "skane", {"target": assigned["skane"] + 1, "force": True}) == 200

    shown = client.get("/goals/members_recruited/breakdown?year=2027").json()
    assert shown["own_part"]["target"] == -1
    listed = client.get("/targets?year=2027").json()["items"]
    recruited = next(item for item in listed if item["key"] == "members_recruited")
    assert recruited["broken_down"] == 10_001
    assert recruited["remainder"] == -1
    assert recruited["target_from"] == "programme"
    assert recruited["baseline_source"] == "programme"


def test_target_history_is_visible_only_to_unit_and_ancestors(client: Client) -> None:
    path = "/targets/conversations/2029/1281"
    history = "/target-changes?unit=1281&year=2029&goal=conversations"
    for target in (10, 20):
        body = {"target": target}
        assert client.request("PUT", path, body).status_code == 200
    last, first = client.get(history).json()["items"]
    assert first["previous"] is None
    assert first["value"] == 10
    assert last["previous"] == 10
    assert last["value"] == 20
    assert first["changed_at"] < last["changed_at"]
    assert last["changed_by"]
    for token_unit, status in (("1281", 200), ("skane", 200), ("1280", 403)):
        assert client.get(history, unit=token_unit).status_code == status


@pytest.mark.parametrize(
    ("path", "body", "status", "field"),
    [
        (f"{RECRUITED}/SE/break-down", {"by": "members"}, 422, "by"),
        (f"{RECRUITED}/SE/break-down", {"by": "luck"}, 422, "by"),
        ("/targets/members_recruited/1899/SE/break-down", {"by": "even"}, 422, "year"),
        ("/targets/members_recruited/3000/SE/break-down", {"by": "even"}, 422, "year"),
        (f"{RECRUITED}/nowhere/break-down", {"by": "even"}, 422, "unit"),
        ("/targets/welcome_officers/2027/SE/break-down", {"by": "even"}, 409, None),
        ("/targets/conversations/2030/SE/break-down", {"by": "even"}, 409, None),
        ("/targets/happiness/2027/SE/break-down", {"by": "even"}, 404, None),
    ],
)
def test_invalid_breakdown_request_is_refused_with_reason(
    client: Client, path: str, body: dict[str, Any], status: int, field: str | None
) -> None:
    response = client.request("POST", path, body)
    assert response.status_code == status
    assert response.json()["detail"]
    assert field is None or list(response.json()["errors"]) == [field]


def test_branch_cannot_have_target_for_survey_goal(client: Client) -> None:
    for unit, status in (("1280", 422), ("skane", 200)):
        path = f"/targets/voice_matters/2027/{unit}"
        response = client.request("PUT", path, {"target": 0.6})
        assert response.status_code == status
    listed = client.get("/targets?unit=skane&year=2027").json()["items"]
    assert {goal["key"]: goal["target"] for goal in listed}["voice_matters"] == 0.6


def test_target_is_refused_for_years_after_unit_closed(client: Client) -> None:
    unit = {"code": "1280-teg", "name": "Teg", "kind": "association", "parent": "1280"}
    client.process.call("POST", "membership", "/units", unit | {"on": "2020-01-01"})
    closing = {"on": "2024-05-01", "open": False}
    assert client.process.call("PATCH", "membership", "/units/1280-teg", closing).status_code == 200

    def refused(year: int) -> bool:
        path = f"/targets/conversations/{year}/1280-teg"
        response = client.request("PUT", path, {"target": 1})
        return response.status_code == 422 and "closed" in response.text

    eventually(lambda: refused(2025), "metrics has heard of the closing")
    assert not refused(2024)


def test_breakdown_by_branch_lists_all_branches_in_subtree(client: Client) -> None:
    path = "/goals/members_recruited/breakdown?year=2027&level={}"
    result = {
        level: client.get(path.format(level)).json()["children"] for level in ("district", "branch")
    }
    assert {level: len(units) for level, units in result.items()} == {"district": 26, "branch": 290}
    below = client.get(path.format("branch") + "&unit=skane").json()
    assert len(below["children"]) == 33


@pytest.mark.parametrize("name", ["target", "local_target", "baseline"])
def test_value_that_somebody_else_has_changed_is_not_overwritten(client: Client, name: str) -> None:
    def save(amount: int) -> int:
        value = {"value": amount, "source": "Årsmötet"} if name == "baseline" else amount
        goals = [{"key": "conversations", name: value, "earlier": {name: None}}]
        return client.request("PATCH", "/targets/2036/0763", {"goals": goals}).status_code

    assert [save(20), save(20), save(17)] == [200, 200, 409]


def test_revision_covers_absent_and_carried_targets_but_not_the_local_one(client: Client) -> None:
    def read(year: int) -> Any:
        items = client.get(f"/targets?unit=1280&year={year}").json()["items"]
        return next(item for item in items if item["key"] == "conversations")

    def put(year: int, **body: Any) -> Any:
        body |= {"target": 5, "force": True}
        return client.request("PUT", f"/targets/conversations/{year}/1280", body).json()

    absent, next_year = read(2047), read(2048)

    local = put(2047, local=True, revision=absent["local_revision"])
    assigned = put(2047, revision=absent["revision"])

    assert read(2047)["local_revision"] == local["revision"]
    assert read(2047)["revision"] == assigned["revision"]
    assert put(2047, revision=absent["revision"])["type"] == "stale_revision"
    assert put(2048, revision=next_year["revision"])["type"] == "stale_revision"
