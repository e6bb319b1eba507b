"""Tests that each batch item gets its own result, in order."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from infra.core.errors import Conflict, Forbidden
from infra.database.idempotent_create import CreateResult
from infra.transport.api.event_wait import EventWait
from infra.transport.http.batch import PART_ITEMS, LoadedItems, store_items
from infra.validation.batch_results import BatchResponse
from infra.validation.schema import MAX_ERRORS


@dataclass(frozen=True, kw_only=True)
class Item:
    number: int


def no_wait() -> EventWait:
    return EventWait(lambda _source: None, None, lambda: None)


def store(items: Sequence[Any]) -> BatchResponse:
    """Run the items through `store_items`, using a fake store.

    The fake reports items with an odd number as already stored.
    """

    def store_part(part: LoadedItems[Item]) -> list[CreateResult[Item]]:
        assert len(part.items) <= PART_ITEMS
        return [
            CreateResult(UUID(int=item.number), item, created=item.number % 2 == 0)
            for item in part.valid_items
        ]

    return store_items(Item, items, store_part, no_wait())


def test_results_keep_their_order_across_chunks() -> None:
    numbers = range(2 * PART_ITEMS + 1)
    response = store([{"number": number} for number in numbers])

    assert [(result.index, result.id) for result in response.results] == [
        (number, UUID(int=number)) for number in numbers
    ]
    assert response.created == PART_ITEMS + 1
    assert response.exists == PART_ITEMS


def test_errors_are_limited_to_one_per_item_after_first_100() -> None:
    bad = {str(number): number for number in range(8)}
    good = [{"number": 0}] * PART_ITEMS
    response = store([*[bad] * 11, *good, bad, bad])

    counts = [len(result.errors) for result in response.results if result.errors]
    # Each bad item has nine errors: eight unknown fields and one missing field.
    assert counts == [9] * 11 + [MAX_ERRORS - 99, 1]


def test_rejected_items_have_the_code_of_their_cause() -> None:
    def check(item: Item) -> None:
        if item.number == 1:
            raise Forbidden("Use another token.")

    def refuse(part: LoadedItems[Item]) -> list[CreateResult[Item]]:
        part.check(check)
        return [CreateResult(UUID(int=2), problem=Conflict("id_in_use", "Use a new id."))]

    response = store_items(Item, [{}, {"number": 1}, {"number": 2}], refuse, no_wait())

    assert [result.type for result in response.results] == ["invalid", "forbidden", "id_in_use"]


def test_item_that_is_not_an_object_is_rejected() -> None:
    assert store([5]).results[0].errors == {"body": ["Invalid input type."]}
