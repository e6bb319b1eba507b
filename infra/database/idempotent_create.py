"""Idempotent creation with client-chosen ids: a repeated request changes nothing.

A client that got no answer sends its request again, with the same id. That is a *replay*, and it
gets the stored object. Any other request with that id gets a Conflict. `create_one` does this for
one request, and `create_all` for a batch.

Both ask an `is_replay` function whether the stored object came from an identical request:

- If the request's values are stored as they are and stay so, compare them with `matches_request`.
- If they can be edited later, store the request's `digest` in the row, as `Editable` does.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, fields
from datetime import datetime
from functools import lru_cache
from hashlib import sha256
from typing import Any, Generic, Protocol, TypeVar, cast
from uuid import UUID

import orjson
from sqlalchemy import ColumnElement
from sqlalchemy.orm import Mapped, Session

from infra.core.errors import Conflict, Problem
from infra.database import Base, Created, insert_ignore
from infra.security import context

ID_IN_USE = "The id is taken by something else."


class Replayable(Base):
    """Base class for rows that record which caller created them.

    Only that caller can replay the create request. Any other caller that uses the same id gets a
    Conflict.

    `sender` is a hash of that caller's identity. It is None for rows created outside a request.
    """

    __abstract__ = True

    sender: Mapped[bytes | None]

    def __init__(self, **values: Any) -> None:
        super().__init__(**values, sender=_digest_of_sender(context.current().sender))

    @classmethod
    def created_by_caller_condition(cls) -> ColumnElement[bool]:
        """Build a filter for the rows that the current caller created."""
        return cls.sender == _digest_of_sender(context.current().sender)


class Editable(Replayable):
    """Base class for rows that recognise the request that created them, also after an edit.

    `digest` is that request's hash. It is None in a row that is older than the column, or that no
    request has created. Clear it if you remove the request's text for good.
    """

    __abstract__ = True

    digest: Mapped[bytes | None]

    def is_replay(self, request: object, *, if_sent: Sequence[str] = ()) -> bool:
        """Compare the digests, or else the current values, as `matches_request` does."""
        if self.digest is None:
            return matches_request(self, request, if_sent=if_sent)
        return self.digest == digest(request)


@lru_cache
def _digest_of_sender(sender: str | None) -> bytes | None:
    return None if sender is None else sha256(sender.encode()).digest()[:8]


def was_created_by_caller(row: object) -> bool:
    """Whether the current caller created the row.

    Also True if no caller is recorded, as in any object that is not `Replayable`.
    """
    sender = getattr(row, "sender", None)
    return sender is None or sender == _digest_of_sender(context.current().sender)


class HasId(Protocol):
    """Any object with an id, such as a create request or an unsaved row."""

    @property
    def id(self) -> UUID: ...


Item = TypeVar("Item")
Row = TypeVar("Row", bound=Base)
Request = TypeVar("Request", bound=HasId)


@dataclass(frozen=True, slots=True)
class CreateResult(Generic[Item]):
    """The result of one create request: the stored object or a problem.

    `created` is true if the request inserted the object.
    """

    id: UUID
    value: Item | None = None
    created: bool = False
    problem: Problem | None = None

    @property
    def status(self) -> str:
        """The item's status in a batch response."""
        if self.problem is not None:
            return "rejected"
        return "created" if self.created else "exists"

    def result(self) -> Created[Item]:
        """Return the stored object and whether it is new, or raise the problem."""
        if self.value is None:
            raise self.problem or Conflict("id_in_use", ID_IN_USE)
        return Created(self.value, is_new=self.created)


def compared_fields(request: Any, *, without: Sequence[str] = ()) -> list[str]:
    """Return the fields of a request, or of its class, other than `id` and those in `without`."""
    return [field.name for field in fields(request) if field.name not in ("id", *without)]


def sent_values(request: Any) -> dict[str, Any]:
    """Return the values that a retry must repeat, in a form that can be hashed.

    Defaults and empty lists are left out, so that a new optional field changes no stored digest.
    Changing a field's default does change the digests of requests that have either value.
    """
    values = {}
    for field in fields(request):
        value = getattr(request, field.name)
        is_left_out = field.name == "id" or value in (field.default, [])
        if not is_left_out:
            values[field.name] = value.timestamp() if isinstance(value, datetime) else value
    return values


def digest(request: object, *more: object) -> bytes:
    """Hash a request and any `more` values, to recognise a retry after the row has changed."""
    return digest_of([sent_values(request), *more])


def digest_of(values: object) -> bytes:
    """Hash a JSON value. The order of keys does not matter."""
    return sha256(orjson.dumps(values, option=orjson.OPT_SORT_KEYS)).digest()


def matches_request(
    row: object,
    request: object,
    *,
    without: Sequence[str] = (),
    if_sent: Sequence[str] = (),
    **expected: object,
) -> bool:
    """Whether every field of the request equals the row's current value.

    - `without=["note"]` never compares `note`.
    - `if_sent=["assigned_at"]` compares that field only if the request has a value, because the
      service otherwise fills it in.
    - `area_id=area.id` gives a value that the row must have, whatever the request says.
    """
    omitted = [name for name in if_sent if getattr(request, name, None) is None]
    names = compared_fields(request, without=[*without, *omitted])
    values = {name: getattr(request, name) for name in names} | expected
    return all(getattr(row, name) == value for name, value in values.items())


def create_one(
    session: Session,
    item: Row,
    *,
    check: Callable[[], None] = lambda: None,
    is_replay: Callable[[Row], bool],
) -> Created[Row]:
    """Insert `item` idempotently, and return the stored row.

    If the id is new, `check` is called to validate the item. If the id exists, `is_replay` is
    called with the stored row. It must return True if an identical request created that row.

    Raises Conflict if a different request or caller has used the id.

    A new row is not attached to the session, so later changes to it are not saved.
    """
    model = type(item)
    key = cast("Any", item).id
    stored = session.get(model, key)
    if stored is None:
        check()
        if insert_ignore(session, model, [item]):
            return Created(item, is_new=True)
        # Another transaction inserted it first, and has committed by now.
        stored = session.get(model, key)
    if stored is not None and was_created_by_caller(stored) and is_replay(stored):
        return Created(stored, is_new=False)
    raise Conflict("id_in_use", ID_IN_USE)


def create_all(
    requests: Sequence[Request],
    *,
    check: Callable[[Request], None] = lambda _: None,
    insert: Callable[[list[Request]], Mapping[UUID, Item | Problem]],
    stored: Callable[[set[UUID]], Mapping[UUID, Item]],
    is_replay: Callable[[Item, Request], bool],
) -> list[CreateResult[Item]]:
    """Create items idempotently, and return one CreateResult per request, in order.

    A replayed request gets the existing object. If a different request or caller has used the id,
    the CreateResult holds a Conflict.

    - `check(request)` raises a Problem if the request is invalid.
    - `insert(requests)` maps each id to the new object or a Problem, and omits ids that exist.
    - `stored(ids)` loads the existing objects.
    - `is_replay(item, request)` returns True if an identical request created the item.

    If an id occurs several times in the batch, only its first valid request is inserted. For
    example, in one batch:

        id 1, "a"                             "created"
        id 1, "a"                             "exists", because it is a replay
        id 1, "b"                             Conflict
        id 2, which `check` refuses           the Problem from `check`
        id 3, "a", which `insert` refuses     the Problem from `insert`
        id 3, "b"                             Conflict, because "a" had the turn for id 3
    """
    check_problems = [_find_problem(check, request) for request in requests]
    to_insert = _first_valid_by_id(requests, check_problems)
    created, insert_problems = _split_outcomes(insert(list(to_insert.values())))
    other_ids = {request.id for request in requests} - created.keys()
    items = dict(created)
    if other_ids:
        items |= stored(other_ids)

    results: list[CreateResult[Item]] = []
    unreported_new_ids = set(created)
    for request, check_problem in zip(requests, check_problems, strict=True):
        key = request.id
        item = items.get(key)
        if check_problem is None and key in unreported_new_ids:
            unreported_new_ids.remove(key)
            result = CreateResult(key, item, created=True)
        elif item is not None and was_created_by_caller(item) and is_replay(item, request):
            # A replay succeeds even if `check` refuses it now, because it was valid the first time.
            result = CreateResult(key, item)
        elif check_problem is not None:
            result = CreateResult(key, problem=check_problem)
        elif key in insert_problems and request == to_insert[key]:
            result = CreateResult(key, problem=insert_problems[key])
        else:
            result = CreateResult(key, problem=Conflict("id_in_use", ID_IN_USE))
        results.append(result)
    return results


def _first_valid_by_id(
    requests: Sequence[Request], problems: Sequence[Problem | None]
) -> dict[UUID, Request]:
    first_valid: dict[UUID, Request] = {}
    for request, problem in zip(requests, problems, strict=True):
        if problem is None:
            first_valid.setdefault(request.id, request)
    return first_valid


def _split_outcomes(
    outcomes: Mapping[UUID, Item | Problem],
) -> tuple[dict[UUID, Item], dict[UUID, Problem]]:
    created: dict[UUID, Item] = {}
    refusals: dict[UUID, Problem] = {}
    for key, outcome in outcomes.items():
        if isinstance(outcome, Problem):
            refusals[key] = outcome
        else:
            created[key] = outcome
    return created, refusals


def _find_problem(check: Callable[[Request], None], request: Request) -> Problem | None:
    try:
        check(request)
    except Problem as problem:
        return problem
    return None
