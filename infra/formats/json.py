"""JSON with orjson."""

import json
import re
from typing import Any

import orjson

from infra.core.errors import Malformed

SURROGATE_PREFIX = re.compile(rb"\\u[dD][89a-fA-F]")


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
        # orjson still checks everything else, because the standard library also accepts NaN and,
        # from Python 3.14, very deep nesting.
        orjson.loads(SURROGATE_PREFIX.sub(rb"\\u00", body))
        return json.loads(body)
    except (ValueError, RecursionError) as error:
        raise Malformed("The body is not JSON.") from error
