"""What a route's handler can return or raise, and the response that the caller then receives."""

import gzip
import hashlib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import chain
from typing import Any

import structlog
from eventlet import sleep
from nameko.exceptions import ContainerBeingKilled
from psycopg2.errors import QueryCanceled
from sqlalchemy.exc import TimeoutError as PoolTimeout

from infra.core.errors import Problem, Unavailable
from infra.database import Created, is_outage
from infra.database.fair_semaphore import FairSemaphore
from infra.database.paging import Page
from infra.formats import json
from infra.observability import outages, overload, route_outcomes
from infra.security import context
from infra.validation.schema import dump

log = structlog.get_logger(__name__)

AT_CAPACITY = "The service is at capacity. Try again in a few seconds."
DATABASE_DOWN = "The database is unavailable. Try again in a few seconds."

_STREAMS = FairSemaphore(2)
"""Lets at most two streaming responses read from the database at the same moment.

This keeps many concurrent exports from slowing down other requests.
"""


@dataclass(frozen=True, slots=True)
class RawResponse:
    """A response with a ready-made body, such as a web page, a feed or an export.

    `tag` is the ETag. A conditional request that matches it gets 304. The `compressed` field is a
    gzipped copy of the body, for clients that accept gzip.

    If the body is an iterator, it is streamed. An error during streaming closes the connection.
    """

    body: bytes | Iterator[bytes]
    content_type: str
    status: int = 200
    tag: str | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    compressed: bytes | None = None

    @classmethod
    def tagged(
        cls,
        body: bytes,
        content_type: str,
        headers: Mapping[str, str] | None = None,
        *,
        compress: bool = False,
    ) -> "RawResponse":
        """Build a response whose ETag is the hash of its body."""
        tag = hashlib.sha256(body).hexdigest()[:32]
        compressed = gzip.compress(body, mtime=0) if compress else None
        return cls(body, content_type, tag=tag, headers=headers or {}, compressed=compressed)

    @classmethod
    def streamed(cls, read: Callable[[Any], tuple[bytes, Any]], content_type: str) -> "RawResponse":
        """Build a streaming response from a function that reads one chunk at a time.

        `read(cursor)` returns `(chunk, next_cursor)`. The first cursor is None. The stream ends
        when `next_cursor` is None.

        The first chunk is read before the response starts, so an early failure still gives a normal
        error response.
        """
        chunks = _read_chunks(read)
        return cls(chain([next(chunks)], chunks), content_type)


def _read_chunks(read: Callable[[Any], tuple[bytes, Any]]) -> Iterator[bytes]:
    cursor = None
    request_context = context.current()
    while True:
        # Later chunks are read after the request's context has ended. Restore it, because a list
        # can be sorted differently for a connection than for an officer.
        with _STREAMS.acquire(), context.use_context(request_context):
            try:
                chunk, cursor = read(cursor)
            except Exception as error:
                # After the first chunk, the request has already been logged with status 200.
                if cursor is not None:
                    log.warning("download_interrupted", exc_info=error)
                raise
            # Let other requests run.
            sleep(0)
        yield chunk
        if cursor is None:
            return


def as_json(result: Any, response_cls: type[Any] | None) -> bytes:
    """Serialise a method's result with `response_cls`."""
    if isinstance(result, Created):
        result = result.value
    if isinstance(result, Page):
        items = [_dumped(item, response_cls) for item in result.items]
        return json.dumps({"items": items, "next": result.next})
    return json.dumps(_dumped(result, response_cls))


def _dumped(item: Any, response_cls: type[Any] | None) -> Any:
    return item if response_cls is None else dump(response_cls, item)


def as_problem(error: Exception, endpoint: object, operation: str) -> Problem:
    """Convert an exception to the Problem that the caller of `endpoint` receives.

    An unexpected error is logged as a failure of `operation`, and the caller is not shown its
    message.
    """
    if isinstance(error, Problem):
        return error
    service = context.current().service or "samtal"
    is_at_capacity = isinstance(error, PoolTimeout)
    if is_at_capacity and not outages.database(service).is_down:
        overload.note_refusal(service, operation)
        return Unavailable(AT_CAPACITY)
    # Requests pile up behind a database that hangs, which is then the true cause.
    if is_at_capacity:
        return Unavailable(DATABASE_DOWN)
    if is_outage(error):
        outages.database(service).failed(error, endpoint)
        return Unavailable(DATABASE_DOWN)
    if isinstance(error, ContainerBeingKilled):
        return Unavailable("The service is stopping. Try again in a few seconds.")
    route_outcomes.of(service).failed(operation, error)
    if isinstance(getattr(error, "orig", None), QueryCanceled):
        return Unavailable("The database took too long to answer. Try again in a few seconds.")
    return Problem("An unexpected error occurred. Report the request's id, or its time.")
