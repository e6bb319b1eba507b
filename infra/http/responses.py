"""Builds HTTP responses, including RFC 9457 problem documents for errors."""

import gzip
import hashlib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import chain
from typing import Any, Generic, TypeVar

import structlog
from eventlet import sleep
from werkzeug.exceptions import HTTPException, MethodNotAllowed
from werkzeug.exceptions import NotFound as NoSuchRoute
from werkzeug.wrappers import Request, Response

from infra.database import DATABASE_ERRORS
from infra.database.paging import Page
from infra.errors import Malformed, NotAllowed, NotFound, Problem, Unavailable
from infra.formats import json
from infra.validation.schema import dump

log = structlog.get_logger("infra.http")


Body = TypeVar("Body")


@dataclass(frozen=True, slots=True)
class Created(Generic[Body]):
    """The response to a create or an action: 201 the first time, 200 for a replay."""

    body: Body
    new: bool


@dataclass(frozen=True, slots=True)
class Raw:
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
    ) -> "Raw":
        """Build a response whose ETag is the hash of its body."""
        tag = hashlib.sha256(body).hexdigest()[:32]
        compressed = gzip.compress(body, mtime=0) if compress else None
        return cls(body, content_type, tag=tag, headers=headers or {}, compressed=compressed)

    def encoded_for(self, request: Request) -> "Raw":
        """Return the gzipped response if there is one and the client accepts it."""
        if self.compressed is None:
            return self
        headers = {**self.headers, "Vary": "Accept-Encoding"}
        if not request.accept_encodings.quality("gzip"):
            return replace(self, headers=headers)
        headers["Content-Encoding"] = "gzip"
        return replace(self, body=self.compressed, tag=f"{self.tag}-gzip", headers=headers)

    @classmethod
    def streamed(cls, read: Callable[[Any], tuple[bytes, Any]], content_type: str) -> "Raw":
        """Build a streaming response from a function that reads one chunk at a time.

        `read(cursor)` returns `(chunk, next_cursor)`. The first cursor is None. The stream ends
        when `next_cursor` is None.

        The first chunk is read before the response starts, so an early failure still gives a normal
        error response.
        """
        pieces = _pieces(read)
        return cls(chain([next(pieces)], pieces), content_type)


def _pieces(read: Callable[[Any], tuple[bytes, Any]]) -> Iterator[bytes]:
    cursor = None
    while True:
        piece, cursor = read(cursor)
        yield piece
        if cursor is None:
            return
        # Let other requests run.
        sleep(0)


def problem_response(problem: Problem) -> Response:
    """Build the RFC 9457 response for an error."""
    body: dict[str, Any] = {
        "type": "about:blank",
        "title": problem.title,
        "status": problem.status,
    }
    if problem.detail:
        body["detail"] = problem.detail
    if problem.errors:
        body["errors"] = problem.errors
    body |= problem.more
    response = Response(json.dumps(body), problem.status, content_type="application/problem+json")
    response.headers.update(problem.headers)
    if problem.status == 503:
        response.headers["Retry-After"] = "1"
    if problem.status == 401:
        response.headers["WWW-Authenticate"] = "Bearer"
    return response


def response_to(result: Any, response_cls: type[Any] | None = None) -> Response:
    """Convert a service method's result to a response, serialised with `response_cls`."""
    if isinstance(result, Raw):
        response = Response(result.body, result.status, content_type=result.content_type)
        response.headers.update(result.headers)
        if result.tag is not None:
            response.set_etag(result.tag)
        return response
    status = 200
    if isinstance(result, Created):
        status = 201 if result.new else 200
        result = result.body
    if isinstance(result, Page):
        items = [_dumped(item, response_cls) for item in result.items]
        body = {"items": items, "next": result.next}
    else:
        body = _dumped(result, response_cls)
    return Response(json.dumps(body), status, content_type="application/json")


def _dumped(item: Any, response_cls: type[Any] | None) -> Any:
    return item if response_cls is None else dump(response_cls, item)


def as_problem(error: Exception) -> Problem:
    """Convert an exception to the Problem that the caller receives.

    An unexpected error is logged, and its message is not shown to the caller.
    """
    if isinstance(error, Problem):
        return error
    if isinstance(error, DATABASE_ERRORS):
        log.warning("database_connection_lost", error=type(error).__name__)
        return Unavailable("The database is unavailable. Try again in a few seconds.")
    if isinstance(error, NoSuchRoute):
        return NotFound("No route has this path. See /docs.")
    if isinstance(error, MethodNotAllowed):
        return NotAllowed("This path accepts " + ", ".join(sorted(error.valid_methods or ())) + ".")
    if isinstance(error, HTTPException):
        return Malformed("The request is malformed.")
    log.error("request_failed", exc_info=error)
    return Problem("An unexpected error occurred. Report the X-Request-Id of this response.")
