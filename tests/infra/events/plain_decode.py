"""A simple reference implementation of `decode`, used to check the optimised one."""

from typing import Any
from uuid import UUID

import orjson

from infra.errors import DecodeError
from infra.events.event import Event


def plain_decode(body: bytes) -> Event[Any]:
    """Decode an event without optimisations, as a reference for testing `decode`."""
    try:
        envelope = orjson.loads(body)
    except orjson.JSONDecodeError as error:
        raise DecodeError("the body is not JSON") from error
    if not isinstance(envelope, dict):
        raise DecodeError("the body is not a JSON object")
    try:
        return Event(
            id=UUID(envelope["id"]),
            source=_short(envelope, "source").lstrip("/"),
            type=_text(envelope, "type"),
            time=_text(envelope, "time"),
            data=_mapping(envelope, "data"),
            position=_position(envelope),
            epoch=_short(envelope, "epoch"),
            correlation_id=envelope.get("correlationid"),
            causation_id=envelope.get("causationid"),
            traceparent=envelope.get("traceparent"),
            body=body,
        )
    except (KeyError, ValueError, AttributeError, TypeError) as error:
        raise DecodeError(f"the envelope is wrong: {type(error).__name__}: {error}") from error


def _short(envelope: dict[str, Any], key: str) -> str:
    value = _text(envelope, key)
    if not 0 < len(value) <= 36 or not value.isprintable():
        raise ValueError(f"{key} must be a short name")
    return value


def _text(envelope: dict[str, Any], key: str) -> str:
    value = envelope[key]
    if not isinstance(value, str) or not value:
        raise ValueError(f"{key} must be a text")
    return value


def _mapping(envelope: dict[str, Any], key: str) -> dict[str, Any]:
    value = envelope[key]
    if not isinstance(value, dict):
        raise ValueError(f"{key} must be an object")
    return value


def _position(envelope: dict[str, Any]) -> int:
    value = envelope["position"]
    if not isinstance(value, int) or isinstance(value, bool) or not 0 < value < 2**53:
        raise ValueError("position must be a whole number above 0")
    return value
