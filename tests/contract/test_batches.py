"""Batch routes return one result per item, in order, and reject only invalid items.

The batch routes are discovered from the OpenAPI documents.
"""

from collections import Counter
from dataclasses import replace
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest

from tests.contract.api import Api, Operation
from tests.contract.client import Answer
from tests.contract.conftest import IN_BOTH_MODES, Unchanged
from tests.contract.seeded_data import SeededData
from tests.contract.seeded_data.values import TODAY
from tests.contract.wrong import ANY_KIND, MARK, spoiled

LONG_AGO = TODAY - timedelta(days=40)

OTHER: dict[str, dict[str, Any]] = {
    "membership /members": {"name": "Någon annan"},
    "campaign /conversations": {"count": 4},
    "campaign /counter-reports": {"count": 4},
    "campaign /phone-reports": {"outcome": "declined"},
    "training /offers": {"via": "letter"},
}
"""For each batch route, field values that cause a conflict when an item is resent."""

NEEDS_ID = {"campaign /phone-reports"}
"""The routes whose items require an id, because their callers always resend."""

NO_SINGLE_ITEM_ROUTE = {"training /offers"}
"""`POST /offers` takes all the offers of one conversation, and not one item."""

TESTED_ELSEWHERE = {"training /completions"}
"""Course completions are tested separately, in tests/training/completions."""


def name_of(op: Operation) -> str:
    """Return the name that a batch route shares with its single-item route."""
    return f"{op.service} {op.path.removesuffix('/batch')}"


class Batch:
    """A helper for testing one batch route together with its single-item route."""

    def __init__(self, seeded: SeededData, name: str) -> None:
        self.name = name
        self.service = name.split(" ", maxsplit=1)[0]
        self.seeded = seeded
        self.api = seeded.api
        named = [op for op in self.api.operations if op.method == "POST" and name_of(op) == name]
        self.many = next(op for op in named if op.is_batch)
        single = next((op for op in named if not op.is_batch), None)
        self.one = None if name in NO_SINGLE_ITEM_ROUTE else single

    def item_operation(self) -> Operation:
        """Return an operation whose body has the schema of one item."""
        items = self.many.resolved(self.many.body or {})["properties"]["items"]
        return self.one or replace(self.many, body=items["items"])

    def item(self, **changes: Any) -> dict[str, Any]:
        """Return a valid item with a fresh id."""
        # A thousand welcomes would keep mail busy for minutes.
        long_ago = {"joined_on": str(LONG_AGO)} if self.service == "membership" else {}
        item = self.seeded.body(self.one) if self.one else self.seeded.body(self.many)["items"][0]
        return {**item, **long_ago, **changes}

    def other(self, item: dict[str, Any]) -> dict[str, Any]:
        """Return an item with the same id but different content."""
        return {**item, **OTHER[self.name]}

    def post(self, items: Any) -> Answer:
        """Post `items` to the batch route, even if the value is invalid."""
        return self.api.send(self.many, body={"items": items})

    def results(self, items: list[Any]) -> list[dict[str, Any]]:
        """Post the items, check the summary counts, and return each item's result."""
        response = self.post(items)
        assert response.status_code == 200, response.text
        found = response.json()
        results: list[dict[str, Any]] = found["results"]
        assert [result["index"] for result in results] == list(range(len(items)))
        counted = Counter(result["status"] for result in results)
        assert {name: found[name] for name in ("created", "exists", "rejected")} == {
            name: counted[name] for name in ("created", "exists", "rejected")
        }
        for result in results:
            assert (result["status"] == "rejected") == bool(result.get("errors")), result
            assert (result["status"] == "rejected") == ("type" in result), result
        return results

    def status_alone(self, item: Any) -> str:
        """Post one item, to the single-item route if there is one, and return its status."""
        if self.one is None:
            return self.statuses([item])[0]
        return {201: "created", 200: "exists"}[self.api.send(self.one, body=item).status_code]

    def statuses(self, items: list[Any]) -> list[str]:
        """Post the items and return each item's status."""
        return [result["status"] for result in self.results(items)]


@pytest.fixture(params=OTHER, ids=lambda name: name.split("/")[1])
def batch(seeded: SeededData, request: pytest.FixtureRequest) -> Batch:
    """A `Batch` helper for each batch route."""
    return Batch(seeded, request.param)


def test_every_batch_route_is_tested(api: Api) -> None:
    found = {name_of(op) for op in api.operations if op.is_batch}
    assert found == {*OTHER, *TESTED_ELSEWHERE}


@pytest.mark.extended
def test_oversized_or_malformed_batch_is_rejected_entirely(
    batch: Batch, unchanged: Unchanged
) -> None:
    with unchanged():
        for items in ([batch.item()] * 1001, {"0": batch.item()}, "[]", 7, True, None):
            response = batch.post(items)
            assert response.status_code == 422
            assert set(response.json()["errors"]) == {"items"}
        response = batch.api.send(batch.many, body=[batch.item()])
        assert response.status_code == 422
        assert set(response.json()["errors"]) == {"body"}
        response = batch.api.send(batch.many, body={"items": [], "more": 1})
        assert response.status_code == 422
        assert set(response.json()["errors"]) == {"more"}


@pytest.mark.extended
def test_empty_batch_returns_zero_counts(batch: Batch, unchanged: Unchanged) -> None:
    new_caller = batch.api.system.token(subject=f"caller-{uuid4().hex}")
    with unchanged():
        expected = {"results": [], "created": 0, "exists": 0, "rejected": 0}
        answer = batch.api.send(batch.many, body={"items": []}, token=new_caller).json()
    # A route's own fields, such as those that tell a phone of voids, have nothing to tell it.
    assert answer.pop("needs_new_token", False) is False
    assert answer == {name: [] for name in answer} | expected


@pytest.mark.extended
@pytest.mark.slow
def test_batch_of_1000_items_returns_results_in_order(
    batch: Batch,
) -> None:
    items = [batch.item() for _ in range(1000)]
    first = batch.results(items)
    again = batch.results(items)
    assert [result["id"] for result in first] == [item["id"] for item in items]
    assert [result["id"] for result in again] == [item["id"] for item in items]
    assert {result["status"] for result in first} == {"created"}
    assert {result["status"] for result in again} == {"exists"}


def test_non_object_items_are_rejected_individually(batch: Batch) -> None:
    deep: Any = "deep"
    for _ in range(300):
        deep = [deep]
    odd = [*ANY_KIND, deep, {"items": [{"items": [deep]}]}, [batch.item()]]
    items = [item for bad in odd for item in (batch.item(), bad)]
    expected = ["created", "rejected"] * len(odd)
    assert batch.statuses(items) == expected


@IN_BOTH_MODES
def test_invalid_items_do_not_block_valid_items(
    batch: Batch,
) -> None:
    wrong = [
        variant
        for variant in spoiled(batch.item_operation(), batch.item(), batch.seeded.closed)
        if isinstance(variant.body, dict)
    ]
    assert len(wrong) > 50
    for start in range(0, len(wrong), 400):
        some = wrong[start : start + 400]
        items = [item for bad in some for item in (bad.body, batch.item())]
        results = batch.results(items)
        assert {result["status"] for result in results[1::2]} == {"created"}
        for bad, result in zip(some, results[::2], strict=True):
            names = set(result.get("errors", {}))
            assert any(n == bad.field or n.startswith(f"{bad.field}.") for n in names), (
                bad.field,
                result,
            )
            assert MARK not in str(result)


@IN_BOTH_MODES
def test_item_with_unstorable_character_is_rejected_individually(batch: Batch) -> None:
    items = [batch.item() for _ in range(5)]
    items[1]["id"] = f"{MARK}\ud800"
    items[3][next(iter(OTHER[batch.name]))] = f"{MARK}\x00"
    response = batch.post(items)
    statuses = [result["status"] for result in response.json()["results"]]
    assert statuses == ["created", "rejected", "created", "rejected", "created"]
    assert MARK not in response.text


def test_invalid_id_is_not_echoed_in_result(batch: Batch) -> None:
    ids = (f"{MARK}anna@example.se", 7, None, [], "\udfff", "\x00")
    results = batch.results([batch.item(id=seeded, unit=7) for seeded in ids])
    assert [result["id"] for result in results] == [None] * len(ids)


@pytest.mark.parametrize("batch", [name for name in OTHER if name not in NEEDS_ID], indirect=True)
def test_item_without_id_gets_generated_id(batch: Batch) -> None:
    items = [{k: v for k, v in batch.item().items() if k != "id"} for _ in range(2)]
    first, second = batch.results(items)
    assert first["status"] == "created"
    assert second["status"] == "created"
    assert first["id"] != second["id"]


@IN_BOTH_MODES
def test_duplicate_id_in_batch_is_created_once(batch: Batch) -> None:
    first = batch.item()
    second = batch.item()
    results = batch.results([first, first, second, batch.other(second), second])
    assert [result["status"] for result in results] == [
        "created",
        "exists",
        "created",
        "rejected",
        "exists",
    ]
    assert set(results[3]["errors"]) == {"id"}
    assert batch.statuses([first, second]) == ["exists", "exists"]


def test_rejected_item_does_not_reserve_its_id(batch: Batch) -> None:
    item = batch.item()
    bad = {**item, "unit": "nowhere", "member_id": str(uuid4()), "area_id": str(uuid4())}
    bad = {k: v for k, v in bad.items() if k in item}
    assert batch.statuses([bad, item, bad]) == ["rejected", "created", "rejected"]


@pytest.mark.extended
def test_existing_id_with_different_body_is_rejected(batch: Batch, unchanged: Unchanged) -> None:
    item = batch.item()
    new = batch.item()
    assert batch.status_alone(item) == "created"
    with unchanged():
        (result,) = batch.results([batch.other(item)])
    assert result["id"] == item["id"]
    assert result["status"] == "rejected"
    assert set(result["errors"]) == {"id"}
    assert batch.statuses([batch.other(item), new, item]) == ["rejected", "created", "exists"]
    assert batch.status_alone(new) == "exists"
