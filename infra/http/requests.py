"""Reads bodies, query strings and headers of requests."""

import re
from typing import TypeVar

from marshmallow import ValidationError
from werkzeug.wrappers import Request

from infra.context import Context
from infra.errors import Invalid, Malformed, TooLarge, Unsupported, invalid
from infra.formats import json
from infra.ids import new_id
from infra.validation.fields import safe_field_name
from infra.validation.schema import load, schema_of

SMALL_BODY = 64_000
"""The size limit in bytes for a request body about a single object."""

MAX_BODY = 5_000_000
"""The size limit in bytes for a batch or a long list. A 1,000-item batch is far smaller."""

MAX_VALUES = 100_000
"""The maximum number of JSON values in a body, which bounds the parsing time.

Even the largest batches have fewer.
"""

# https://www.w3.org/TR/trace-context/#traceparent-header
TRACEPARENT = re.compile(r"[0-9a-f]{2}-(?P<trace>[0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}\Z")
REQUEST_ID = re.compile(r"[!-~]{1,64}\Z")

Loaded = TypeVar("Loaded")


def load_headers(cls: type[Loaded], request: Request) -> Loaded:
    """Load the request headers declared by `cls`. Raises Invalid if one is invalid."""
    schema = schema_of(cls)
    names = [field.data_key or name for name, field in schema.load_fields.items()]
    values = {name: _decode(request.headers[name]) for name in names if name in request.headers}
    try:
        loaded: Loaded = schema.load(values)
    except ValidationError as error:
        raise Invalid("Some headers are wrong.", error.messages_dict) from error
    return loaded


def expected_size(request: Request, limit: int) -> int:
    """Return the number of bytes to reserve for the request body.

    Raises TooLarge if the size exceeds the limit. Raises Unsupported if the body is compressed or
    is not JSON.
    """
    is_chunked = "Transfer-Encoding" in request.headers
    size = limit if is_chunked else request.content_length or 0
    if size > limit:
        raise _too_large(limit)
    if size and (request.mimetype != "application/json" or request.headers.get("Content-Encoding")):
        raise Unsupported("The body must be application/json, without compression.")
    return size


def load_body(cls: type[Loaded], request: Request, limit: int) -> Loaded:
    """Parse the JSON body into a `cls`. A missing body counts as an empty object."""
    try:
        # A chunked body has no length, so reading stops one byte above the limit.
        body = request.stream.read(limit + 1)
    except (OSError, ValueError) as error:
        # eventlet raises ValueError for a malformed chunk.
        raise Malformed("The body is incomplete, or its chunks are malformed.") from error
    if len(body) > limit:
        raise _too_large(limit)
    if sum(map(body.count, b",[{")) > MAX_VALUES:
        raise TooLarge(f"The body has more than {MAX_VALUES} values. Send less at a time.")
    return load(cls, json.loads(body) if body else {})


def _too_large(limit: int) -> TooLarge:
    return TooLarge(f"The body is larger than {limit} bytes. Send less at a time.")


def single_values(request: Request) -> dict[str, str]:
    """Return the query parameters as a dict. Raises Invalid if one is repeated."""
    for name, values in request.args.lists():
        if len(values) > 1:
            raise invalid(safe_field_name(name), "Send it once.")
    return request.args.to_dict()


def context_of(request: Request, service: str) -> Context:
    """Build the context from the request's `X-Request-Id` and `traceparent` headers.

    If both are missing, a new correlation id is generated.
    """
    trace = TRACEPARENT.match(request.headers.get("traceparent", ""))
    request_id = REQUEST_ID.match(request.headers.get("X-Request-Id", ""))
    correlation = request_id[0] if request_id else trace["trace"] if trace else str(new_id())
    return Context(correlation, None, trace[0] if trace else None, service)


def _decode(header: str) -> str:
    """Re-decode a header value as UTF-8 if possible. WSGI decodes all headers as Latin-1."""
    try:
        return header.encode("latin-1").decode()
    except UnicodeError:
        return header
