"""Batch requests. Each item gets its own result, and a bad item does not fail the rest.

`store_items` divides a batch into parts of PART_ITEMS items. It validates each part, and passes it
to the route's `store` function, which commits it.

An item is *late* if it is refused only because an event has not arrived. For example, item 7 names
a member who joined a moment ago, and whom this service does not know yet:

1. The request waits for the pending events, at most once, and then stores item 7 again.
2. If the events still have not come, the whole request gets Unavailable, so the client resends it.
3. However, resending would duplicate any created item for which the client chose no id. If there
   is such an item, the request succeeds instead, and only item 7 is rejected, as `unavailable`.
"""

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
from infra.observability import record_log
from infra.observability.refusals import describe_refusal
from infra.transport.api.event_wait import EventWait
from infra.validation.batch_results import BatchResponse, Result
from infra.validation.fields import HEX_ID
from infra.validation.schema import MAX_ERRORS, first_errors, schema_of

log = structlog.get_logger(__name__)

MAX_ITEMS = 1000

PART_ITEMS = 200
"""The number of items stored per transaction."""

FIELD_OF_STATUS = {403: "unit", 409: "id"}
"""The field to blame if a problem names none: a forbidden unit, or an id that is already in use."""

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


@dataclass
class LoadedItems(Generic[Item]):
    """One part of a batch, while it is validated and stored.

    `items` is what the client sent. `valid` has the parsed items that are to be stored, and
    `problems` the reasons for rejecting items, both by index in `items`. A route's `store` function
    can call `check`, which moves items from `valid` to `problems`.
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
    cls: type[Item],
    items: Sequence[Any],
    store: Store[Item],
    wait: EventWait,
    logs_refused: record_log.DescribeSent | None = None,
) -> BatchResponse:
    """Validate each item as a `cls`, and store the batch one part at a time.

    `store` must commit the items that remain valid in a part, and return their outcomes in order.
    `logs_refused` picks the values of a rejected item that the log gets.
    """
    results: list[Result] = []
    problems: dict[int, Problem] = {}
    for start in range(0, len(items), PART_ITEMS):
        # The response lists about MAX_ERRORS field errors for the whole batch, not for each part.
        error_count = sum(len(result.errors) for result in results if result.errors)
        part = load_items(cls, items[start : start + PART_ITEMS], MAX_ERRORS - error_count)
        outcomes = _store_with_wait(part, store, wait)
        results += part.results(outcomes, start)
        problems |= {start + index: problem for index, problem in part.problems.items()}
    # `_store_with_wait` has given the late items this error code.
    late_indexes = [result.index for result in results if result.type == Unavailable.code]
    if late_indexes and _is_safe_to_resend(items, results):
        raise Unavailable(problems[late_indexes[0]].detail)
    _log_rejected(cls, list(problems.values()))
    if logs_refused:
        record_log.note(_describe_rejected(logs_refused, items, problems))
    statuses = Counter(result.status for result in results)
    return BatchResponse(
        results=results,
        created=statuses["created"],
        exists=statuses["exists"],
        rejected=statuses["rejected"],
    )


def _is_safe_to_resend(items: Sequence[Any], results: Sequence[Result]) -> bool:
    """Whether the client chose the id of every created item, so that a repeat is recognised."""
    created_items = [items[result.index] for result in results if result.status == "created"]
    return all(_id_of(item) is not None for item in created_items)


def _store_with_wait(
    part: LoadedItems[Item], store: Store[Item], wait: EventWait
) -> dict[int, CreateResult[Any]]:
    """Store a part, and retry the items that may have been refused because an event is late.

    Returns the outcomes by index. Afterwards, `part.problems` has the final reasons for rejection.
    """
    parsed_items = dict(part.valid)  # `store` removes the items that it refuses.
    outcomes = _store_once(part, store)
    maybe_late = {
        index: item
        for index, item in parsed_items.items()
        if _may_be_due_to_late_event(part.problems.get(index))
    }
    has_waited = _wait_for_events([part.problems[index] for index in maybe_late], wait)
    if has_waited:
        retry = LoadedItems(part.items, valid=dict(maybe_late), problems={})
        outcomes |= _store_once(retry, store)
        for index in maybe_late:
            del part.problems[index]
        part.problems |= retry.problems
    part.problems = {
        index: _final_problem(problem, wait) for index, problem in part.problems.items()
    }
    return outcomes


def _wait_for_events(problems: Sequence[Problem], wait: EventWait) -> bool:
    """Wait for the events that may have caused one of the problems, and return whether we did."""
    for problem in problems:
        has_waited = wait.catch_up(problem)
        if has_waited:
            return True
    return False


def _final_problem(problem: Problem, wait: EventWait) -> Problem:
    """Replace a refusal by Unavailable if its events are still missing, as it may be wrong."""
    try:
        wait.check_not_behind(problem)
    except Unavailable as still_behind:
        return still_behind.with_traceback(None)
    return problem


def _may_be_due_to_late_event(problem: Problem | None) -> bool:
    # `owner` is set if the refusal rests on this service's copy of another service's data.
    return problem is not None and problem.owner is not None


def _store_once(part: LoadedItems[Item], store: Store[Item]) -> dict[int, CreateResult[Any]]:
    """Call `store`, and add its refusals to `part.problems`. Returns the outcomes by index."""
    outcomes_in_order = store(part)
    # `store` may have removed items from `valid`, and has returned one outcome for each other item.
    outcomes = dict(zip(part.valid, outcomes_in_order, strict=True))
    for index, outcome in outcomes.items():
        if outcome.problem:
            part.problems[index] = outcome.problem
    return outcomes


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
    """Log one line for each error code, with the names of all the fields that were wrong."""
    counts_by_code = Counter(problem.code for problem in problems)
    for code, count in counts_by_code.items():
        alike = [problem for problem in problems if problem.code == code]
        merged = Problem(errors={name: [] for problem in alike for name in problem.errors})
        merged.code = code
        merged.missing_scope = alike[0].missing_scope
        log.info("items_rejected", count=count, **describe_refusal(merged, [cls]))


def _describe_rejected(
    describe: record_log.DescribeSent, items: Sequence[Any], problems: Mapping[int, Problem]
) -> Iterator[record_log.Record]:
    for index, problem in problems.items():
        item = items[index]
        if record := describe(item if isinstance(item, dict) else {}):
            yield record.ended_by(problem)


def _id_of(item: object) -> UUID | None:
    item_id = item.get("id") if isinstance(item, dict) else None
    return UUID(item_id) if isinstance(item_id, str) and HEX_ID.match(item_id) else None


def _errors(problem: Problem) -> dict[str, list[str]]:
    field = FIELD_OF_STATUS.get(problem.status, "body")
    return problem.errors or {field: [problem.detail]}
