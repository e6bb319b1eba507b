"""JSON with orjson."""

import json
from typing import Any

import orjson

from infra.errors import Malformed


def dumps(value: Any) -> bytes:
    """Serialise `value` to JSON, with dates and UUIDs as strings and timestamps in UTC."""
    return orjson.dumps(value, option=orjson.OPT_UTC_Z | orjson.OPT_NON_STR_KEYS)


def plain(value: Any) -> Any:
    """Convert `value` to plain JSON types by serialising and parsing it."""
    return orjson.loads(dumps(value))


def loads(body: bytes) -> Any:
    """Parse a request body. Raises Malformed if it is not JSON."""
    try:
        return orjson.loads(body)
    except orjson.JSONDecodeError as error:
        if b"\\u" not in body:
            raise Malformed(f"The body is not JSON: {error.msg}.") from error
    # orjson rejects unpaired surrogates, which are legal JSON. Parse again so validation can name
    # the field.
    try:
        return json.loads(body, parse_constant=_refuse_constant)
    except (ValueError, RecursionError) as error:
        raise Malformed("The body is not JSON.") from error


def _refuse_constant(name: str) -> None:
    raise ValueError(f"{name} is not JSON")
