"""Batch requests. Each item gets its own result, and a bad item does not fail the rest."""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated, Any, Generic, TypeVar
from uuid import UUID

import structlog
from marshmallow import ValidationError, fields
from marshmallow.validate import Length

from infra.core.errors import Invalid, Problem, Unavailable
from infra.database.idempotent_create import CreateResult
from infra.observability.refusals import describe_refusal
from infra.transport.api.event_wait import EventWait
from infra.validation.batch_results import BatchResponse, Result
from infra.validation.fields import HEX_ID
from infra.validation.schema import MAX_ERRORS, first_errors, schema_of

log = structlog.get_logger(__name__)

MAX_ITEMS = 1000

PART_ITEMS = 200
"""The number of items stored per transaction."""


Item = TypeVar("Item")


class BatchItems(fields.List[Any]):
    """The list field of a batch request. `classes` are the item types that OpenAPI shows."""

    def __init__(self, *classes: type[Any]) -> None:
        super().__init__(fields.Raw(allow_none=True), validate=Length(max=MAX_ITEMS))
        self.classes = classes


@dataclass(frozen=True, kw_only=True)
class Batch:
    """A batch of up to 1,000 items. Each subclass names the class of its items."""

    items: Annotated[list[Any], BatchItems()]
    """The items of the batch. Each is stored or rejected independently."""


@dataclass(frozen=True)
class LoadedItems(Generic[Item]):
    """One chunk of a batch after validation.

    The valid items and the problems are both keyed by the item's index in the chunk.
    """

    items: Sequence[Any]
    valid: dict[int, Item]
    problems: dict[int, Problem]

    @property
    def valid_items(self) -> list[Item]:
        """The valid items, in order."""
        return list(self.valid.values())

    def check(self, check_item: Callable[[Item], None]) -> None:
        """Reject the items for which `check_item` raises a Problem."""
        for index, item in list(self.valid.items()):
            try:
                check_item(item)
            except Problem as problem:
                del self.valid[index]
                # The traceback would keep this batch in memory, in a reference cycle.
                self.problems[index] = problem.with_traceback(None)

    def results(self, stored: Mapping[int, CreateResult[Any]], start: int) -> Iterator[Result]:
        """Yield each item's Result, numbered from `start`, given the outcomes of storing them."""
        for index, item in enumerate(self.items):
            if problem := self.problems.get(index):
                yield Result(
                    index=start + index,
                    id=_id_of(item),
                    status="rejected",
                    type=problem.code,
                    errors=_errors(problem),
                )
            else:
                outcome = stored[index]
                yield Result(index=start + index, id=outcome.id, status=outcome.status)


Store = Callable[[LoadedItems[Item]], Sequence[CreateResult[Any]]]


def store_items(
    cls: type[Item], items: Sequence[Any], store: Store[Item], wait: EventWait
) -> BatchResponse:
    """Validate and store a batch, one chunk at a time.

    Each item is loaded as an instance of `cls`. The `store` callback must commit a chunk's valid
    items and return their outcomes in order.

    If an item depends on events that do not arrive in time, Unavailable is raised so that the
    client resends the batch. If resending could create duplicates, only that item is rejected.
    """
    results: list[Result] = []
    problems: list[Problem] = []
    for start in range(0, len(items), PART_ITEMS):
        error_count = sum(len(result.errors) for result in results if result.errors)
        part = load_items(cls, items[start : start + PART_ITEMS], MAX_ERRORS - error_count)
        results += part.results(_store_with_wait(part, store, wait), start)
        problems += part.problems.values()
    late = [result for result in results if result.type == Unavailable.code]
    if late and all(
        _id_of(items[result.index]) for result in results if result.status == "created"
    ):
        raise Unavailable(late[0].errors["body"][0])
    _log_rejected(cls, problems)
    statuses = Counter(result.status for result in results)
    return BatchResponse(
        results=results,
        created=statuses["created"],
        exists=statuses["exists"],
        rejected=statuses["rejected"],
    )


def _store_with_wait(
    part: LoadedItems[Item], store: Store[Item], wait: EventWait
) -> dict[int, CreateResult[Any]]:
    """Store a chunk, and retry items that lacked data from another service's late event."""
    loaded = dict(part.valid)
    problems = part.problems
    stored = _store(part, store)
    late = {key: item for key, item in loaded.items() if key in problems and problems[key].owner}
    if any(wait.catch_up(problems[index]) for index in late):
        for index in late:
            del problems[index]
        stored |= _store(LoadedItems(part.items, late, problems), store)
    for index, problem in problems.items():
        try:
            wait.check_final(problem)
        except Unavailable as behind:
            problems[index] = behind.with_traceback(None)
    return stored


def _store(part: LoadedItems[Item], store: Store[Item]) -> dict[int, CreateResult[Any]]:
    outcomes = store(part)
    stored = dict(zip(part.valid, outcomes, strict=True))
    part.problems.update(
        {index: outcome.problem for index, outcome in stored.items() if outcome.problem}
    )
    return stored


def load_items(cls: type[Item], items: Sequence[Any], max_errors: int) -> LoadedItems[Item]:
    """Validate each item. After `max_errors` errors, report only one error per item."""
    loaded: LoadedItems[Item] = LoadedItems(items, {}, {})
    schema = schema_of(cls)
    for index, item in enumerate(items):
        try:
            loaded.valid[index] = schema.load(item)
        except ValidationError as error:
            errors = first_errors(error.messages, max(1, max_errors))
            loaded.problems[index] = Invalid(errors=errors)
            max_errors -= len(errors)
    return loaded


def _log_rejected(cls: type[Any], problems: Sequence[Problem]) -> None:
    for code, count in Counter(problem.code for problem in problems).items():
        alike = [problem for problem in problems if problem.code == code]
        merged = Problem(errors={name: [] for problem in alike for name in problem.errors})
        merged.code = code
        merged.missing_scope = alike[0].missing_scope
        log.info("items_rejected", count=count, **describe_refusal(merged, [cls]))


def _id_of(item: object) -> UUID | None:
    item_id = item.get("id") if isinstance(item, dict) else None
    return UUID(item_id) if isinstance(item_id, str) and HEX_ID.match(item_id) else None


def _errors(problem: Problem) -> dict[str, list[str]]:
    field = {403: "unit", 409: "id"}.get(problem.status, "body")
    return problem.errors or {field: [problem.detail]}
