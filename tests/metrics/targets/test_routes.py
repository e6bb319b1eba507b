"""Tests setting targets over HTTP as the party board, a district and a branch."""

from collections.abc import Iterator
from typing import Any

import pytest

from tests import fork_server
from tests.process import Running, eventually

SCOPES = "metrics:read metrics:targets"
RECRUITED = "/targets/members_recruited/2027"


@pytest.fixture(scope="module")
def metrics(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    """The metrics service in a separate process, with membership to supply the units."""
    running = fork_server.start(["membership", "metrics"], tmp_path_factory.mktemp("targets"))
    yield running
    running.close()


def put(metrics: Running, unit: str, body: dict[str, Any], whose: str = "SE") -> int:
    path, token = f"{RECRUITED}/{unit}", metrics.token(SCOPES, whose)
    return metrics.call("PUT", "metrics", path, body, token).status_code


def test_unit_sets_local_target_but_only_parent_assigns_target(
    metrics: Running,
) -> None:
    assigned, own = {"target": 40}, {"target": 60, "local": True}
    for unit, above in (("1280", "skane"), ("skane", "SE")):
        assert put(metrics, unit, assigned, whose=unit) == 403
        assert put(metrics, unit, own, whose=unit) == 200
        assert put(metrics, unit, assigned, whose=above) == 200
    assert put(metrics, "SE", assigned, whose="skane") == 403


def test_only_parent_unit_can_set_baseline(metrics: Running) -> None:
    body = {"unit": "1280", "value": 100, "source": "Årsmötet"}
    responses = [
        metrics.call("PUT", "metrics", "/baselines/members_left", body, metrics.token(SCOPES, of))
        for of in ("1280", "skane")
    ]
    assert [response.status_code for response in responses] == [403, 200]


def test_party_breakdown_divides_target_and_tracks_remainder(
    metrics: Running,
) -> None:
    path = f"{RECRUITED}/SE/break-down"
    for whose in ("skane", "1280"):
        refused = metrics.call(
            "POST", "metrics", path, {"by": "even"}, metrics.token(SCOPES, whose)
        )
        assert refused.status_code == 403
    metrics.call("DELETE", "metrics", f"{RECRUITED}/SE")
    result = metrics.call("POST", "metrics", path, {"by": "population"}).json()
    assert (result["target"], len(result["children"])) == (10_000, 26)
    assert sum(child["target"] for child in result["children"]) == 10_000

    assigned = {child["unit"]: child["target"] for child in result["children"]}
    refused = metrics.call(
        "PUT", "metrics", f"{RECRUITED}/skane", {"target": assigned["skane"] + 1}
    )
    assert (refused.status_code, refused.json()["left"]) == (409, assigned["skane"])
    assert put(metrics, "skane", {"target": assigned["skane"] + 1, "force": True}) == 200

    shown = metrics.call("GET", "metrics", "/goals/members_recruited/breakdown?year=2027").json()
    assert shown["remainder"]["target"] == -1
    listed = metrics.call("GET", "metrics", "/targets?year=2027").json()["items"]
    recruited = next(item for item in listed if item["key"] == "members_recruited")
    assert (recruited["broken_down"], recruited["remainder"]) == (10_001, -1)
    assert (recruited["target_from"], recruited["baseline_source"]) == ("programme", "programme")


def test_target_history_is_visible_only_to_unit_and_ancestors(metrics: Running) -> None:
    path = "/targets/conversations/2029/1281"
    for target in (10, 20):
        body = {"target": target}
        assert metrics.call("PUT", "metrics", path, body).status_code == 200
    last, first = metrics.call("GET", "metrics", f"{path}/history").json()["items"]
    assert (first["previous"], first["value"], last["previous"], last["value"]) == (
        None,
        10,
        10,
        20,
    )
    assert first["changed_at"] < last["changed_at"]
    assert last["changed_by"]
    for whose, status in (("1281", 200), ("skane", 200), ("1280", 403)):
        token = metrics.token(SCOPES, whose)
        assert metrics.call("GET", "metrics", f"{path}/history", token=token).status_code == status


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
    metrics: Running, path: str, body: dict[str, Any], status: int, field: str | None
) -> None:
    response = metrics.call("POST", "metrics", path, body)
    assert response.status_code == status
    assert response.json()["detail"]
    assert field is None or list(response.json()["errors"]) == [field]


def test_panel_target_is_refused_for_branch(metrics: Running) -> None:
    for unit, status in (("1280", 422), ("skane", 200)):
        path = f"/targets/voice_matters/2027/{unit}"
        response = metrics.call("PUT", "metrics", path, {"target": 0.6})
        assert response.status_code == status
    listed = metrics.call("GET", "metrics", "/targets?unit=skane&year=2027").json()["items"]
    assert {each["key"]: each["target"] for each in listed}["voice_matters"] == 0.6


def test_target_is_refused_for_years_after_unit_closed(
    metrics: Running,
) -> None:
    unit = {"code": "1280-teg", "name": "Teg", "kind": "association", "parent": "1280"}
    metrics.call("POST", "membership", "/units", unit | {"on": "2020-01-01"})
    closing = {"on": "2024-05-01", "open": False}
    assert metrics.call("PATCH", "membership", "/units/1280-teg", closing).status_code == 200

    def refused(year: int) -> bool:
        path = f"/targets/conversations/{year}/1280-teg"
        response = metrics.call("PUT", "metrics", path, {"target": 1})
        return response.status_code == 422 and "closed" in response.text

    eventually(lambda: refused(2025), "metrics has heard of the closing")
    assert not refused(2024)


def test_breakdown_level_lists_all_branches_in_subtree(metrics: Running) -> None:
    path = "/goals/members_recruited/breakdown?year=2027&level={}"
    result = {
        level: metrics.call("GET", "metrics", path.format(level)).json()["children"]
        for level in ("district", "branch")
    }
    assert {level: len(units) for level, units in result.items()} == {"district": 26, "branch": 290}
    below = metrics.call("GET", "metrics", path.format("branch") + "&unit=skane").json()
    assert len(below["children"]) == 33
