"""Creates things under the id that the client chose, so that a repeated request changes nothing."""

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from hashlib import sha256
from typing import Any, Generic, Protocol, TypeVar, cast
from uuid import UUID

import orjson
from sqlalchemy.orm import Mapped, Session

from infra import context
from infra.database import Base, insert_ignore
from infra.errors import Conflict, Problem

LONG_LIST = 50
ID_IN_USE = "The id is taken by something else."


class Replayable(Base):
    """A row that a request creates. For every other caller, its id is taken.

    `sender` is a digest of the caller. It is None if no request created the row, or an earlier
    release did.
    """

    __abstract__ = True

    sender: Mapped[bytes | None]

    def __init__(self, **values: Any) -> None:
        super().__init__(**values, sender=_digest_of_sender(context.current().sender))


@lru_cache
def _digest_of_sender(sender: str | None) -> bytes | None:
    return None if sender is None else sha256(sender.encode()).digest()[:8]


def is_of_caller(row: object) -> bool:
    """Whether the current caller may learn that a request matches the row."""
    sender = getattr(row, "sender", None)
    return sender is None or sender == _digest_of_sender(context.current().sender)


class HasId(Protocol):
    """A request to create something, or the thing itself before it is stored."""

    @property
    def id(self) -> UUID: ...


Item = TypeVar("Item")
Row = TypeVar("Row", bound=Base)
Request = TypeVar("Request", bound=HasId)


@dataclass(frozen=True, slots=True)
class Outcome(Generic[Item]):
    """The stored thing and whether this request created or changed it, or the problem."""

    id: UUID
    thing: Item | None = None
    created: bool = False
    changed: bool = False
    problem: Problem | None = None

    @property
    def status(self) -> str:
        """The word for it in the response to a batch."""
        if self.problem is not None:
            return "rejected"
        return "created" if self.created else "changed" if self.changed else "exists"

    def result(self) -> tuple[Item, bool]:
        """The thing, and whether it is new; raises the problem."""
        if self.thing is None:
            raise self.problem or Conflict(ID_IN_USE)
        return self.thing, self.created


def digest(request: object, names: Sequence[str], later: Sequence[str] = ()) -> bytes:
    """A digest of these attributes, to recognise a replay after the thing was changed.

    Fields of `later` releases count only if they have a value: older requests keep their digest.
    """
    names = [*names, *(name for name in later if getattr(request, name))]
    return digest_of({name: getattr(request, name) for name in names}, names)


def digest_of(values: Mapping[str, object], names: Sequence[str]) -> bytes:
    """As `digest`, of a row. A released migration uses it."""
    ordered = [values[name] for name in names]
    return sha256(orjson.dumps(ordered, option=orjson.OPT_SORT_KEYS)).digest()


def matches_request(row: object, request: object) -> bool:
    """Whether the row still has all values of the request."""
    return all(getattr(row, name) == value for name, value in vars(request).items())


def create_one(
    session: Session,
    item: Row,
    *,
    check: Callable[[], None] = lambda: None,
    is_replay: Callable[[Row], bool],
) -> tuple[Row, bool]:
    """Insert `item` once; returns the stored row, and whether it is new.

    A new row does not belong to the session: later changes to it are not stored.
    `check` raises the problem of a new item; a replay is not checked. `is_replay` says whether
    this request created the stored row. Another request with the same id raises Conflict. So does
    the same request of another caller.
    """
    model, key = type(item), cast("Any", item).id
    stored = session.get(model, key)
    if stored is None:
        check()
        if insert_ignore(session, model, [item]):
            return item, True
        # Another transaction inserted it first, and has committed by now.
        stored = session.get(model, key)
    if stored is None or not is_of_caller(stored) or not is_replay(stored):
        raise Conflict(ID_IN_USE)
    return stored, False


def create_all(
    requests: Sequence[Request],
    *,
    check: Callable[[Request], None] = lambda _: None,
    insert: Callable[[list[Request]], Mapping[UUID, Item | Problem]],
    stored: Callable[[set[UUID]], Mapping[UUID, Item]],
    is_replay: Callable[[Item, Request], bool],
) -> list[Outcome[Item]]:
    """Create what is new; returns an outcome for each request, in order.

    `check` raises the problem of a bad request. `insert` returns the new things, or their problems;
    `stored` returns the things that exist. `is_replay` says whether a request created a thing. A
    replay gets it. Another request with its id, or another caller's replay, gets a Conflict.
    """
    problems = [_find_problem(check, request) for request in requests]
    valid: dict[UUID, Request] = {}
    for request, problem in zip(requests, problems, strict=True):
        if problem is None:
            valid.setdefault(request.id, request)
    _yield_after(requests)
    inserted = insert(list(valid.values()))
    _yield_after(requests)
    refused = {key: each for key, each in inserted.items() if isinstance(each, Problem)}
    things = {key: each for key, each in inserted.items() if not isinstance(each, Problem)}
    new = set(things)
    if others := {request.id for request in requests} - new:
        things |= stored(others)

    outcomes: list[Outcome[Item]] = []
    for request, problem in zip(requests, problems, strict=True):
        key, thing = request.id, things.get(request.id)
        if problem is None and key in new:
            new.remove(key)
            outcomes.append(Outcome(key, thing, created=True))
        elif thing is not None and is_of_caller(thing) and is_replay(thing, request):
            outcomes.append(Outcome(key, thing))
        else:
            reason = problem or (refused.get(key) if request == valid[key] else None)
            outcomes.append(Outcome(key, problem=reason or Conflict(ID_IN_USE)))
    return outcomes


def _yield_after(requests: Sequence[object]) -> None:
    """Let other requests run after a step that took a while."""
    if len(requests) >= LONG_LIST:
        time.sleep(0)


def _find_problem(check: Callable[[Request], None], request: Request) -> Problem | None:
    try:
        check(request)
    except Problem as problem:
        return problem
    return None
