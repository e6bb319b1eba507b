"""Tests that an undo leaves the goal board as it was."""

from collections.abc import Callable
from typing import Any

import pytest

from tests.conftest import System
from tests.support.process import eventually

DAY = "2025-03-01"


def post(system: System, path: str, body: dict[str, Any]) -> Any:
    response = system.call("POST", "membership", path, body)
    assert response.ok, response.text
    return response.json()


def counter(system: System, unit: str) -> Callable[[], int]:
    """Return a function that reads how many commitments the unit had fulfilled on the day."""

    def read() -> int:
        system.settle()
        goals = system.call("GET", "metrics", f"/goals?unit={unit}&year=2025&as_of={DAY}").json()
        (goal,) = [
            listed_goal
            for listed_goal in goals["goals"]
            if listed_goal["key"] == "commitments_fulfilled"
        ]
        return int(goal["value"] or 0)

    return read


@pytest.mark.parametrize("key", ["campaign.local_goals", "digital.use"])
def test_voided_fulfilment_is_not_counted_and_can_recur(embedded: System, key: str) -> None:
    path = f"/units/2506/commitments/{key}"
    body = {"fulfilled_on": DAY}
    count = counter(embedded, "2506")
    before = count()
    for _ in range(2):
        post(embedded, path, body)
        other_day = embedded.call(
            "POST", "membership", f"{path}/void", {"fulfilled_on": "2025-03-02"}
        )
        assert other_day.status_code == 409
        assert count() == before + 1
        post(embedded, f"{path}/void", body)
        post(embedded, f"{path}/void", body)
        assert count() == before


def test_voided_support_agreements_reopen_the_districts_commitment(embedded: System) -> None:
    count = counter(embedded, "gotland")
    before = count()
    body = {"unit": "0980", "agreed_on": DAY, "until": DAY}
    first, second = (post(embedded, "/support-agreements", body)["id"] for _ in range(2))
    eventually(lambda: count() == before + 1, "the agreement counts")

    for _ in range(2):
        post(embedded, f"/support-agreements/{first}/void", {})
    listed = embedded.call("GET", "membership", "/commitments?unit=gotland&year=2025").json()
    days = {commitment["key"]: commitment["fulfilled_on"] for commitment in listed["items"]}
    assert days["organise.weak_areas"] == DAY

    post(embedded, f"/support-agreements/{second}/void", {})
    eventually(lambda: count() == before, "neither agreement counts")
