"""JSON with orjson."""

import json
from typing import Any

import orjson

from infra.errors import Malformed


def dumps(value: Any) -> bytes:
    """The JSON of `value`, with days and UUIDs as text and instants in UTC."""
    return orjson.dumps(value, option=orjson.OPT_UTC_Z | orjson.OPT_NON_STR_KEYS)


def plain(value: Any) -> Any:
    """`value` as a reader of its JSON sees it."""
    return orjson.loads(dumps(value))


def loads(body: bytes) -> Any:
    """The value of a request's body; Malformed if it is not JSON."""
    try:
        return orjson.loads(body)
    except orjson.JSONDecodeError as error:
        if b"\\u" not in body:
            raise Malformed(f"The body is not JSON: {error.msg}.") from error
    # orjson also refuses half a surrogate pair, which is legal JSON. Validation names its field.
    try:
        return json.loads(body, parse_constant=_refuse_constant)
    except (ValueError, RecursionError) as error:
        raise Malformed("The body is not JSON.") from error


def _refuse_constant(name: str) -> None:
    raise ValueError(f"{name} is not JSON")
