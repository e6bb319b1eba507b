"""Tests that `decode` accepts a valid envelope, and raises only DecodeError for any other."""

import json
from contextlib import suppress
from typing import Any

import orjson
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from infra.core.errors import DecodeError
from infra.domain.organisation.held_roles import EndedData, StartedData
from infra.events.event import Event, data_class_of, decode
from tests.infra.values import VALUES
from tests.support.example_counts import max_examples

pytestmark = pytest.mark.slow

ENVELOPE = {
    "id": "019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5",
    "source": "/campaign",
    "type": "campaign.conversation_logged.v1",
    "time": "2026-05-01T16:20:31.482913Z",
    "data": {"count": 3},
    "position": 4711,
    "epoch": "0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11",
}
JSON = VALUES.filter(lambda value: type(value) is not bytes)


def test_envelope_is_decoded_despite_odd_or_unknown_attributes() -> None:
    body = orjson.dumps({**ENVELOPE, "correlationid": 7, "later": [1]})
    event = decode(body)
    read = {name: getattr(event, name) for name in ENVELOPE} | {"id": str(event.id)}
    assert read == ENVELOPE | {"source": "campaign"}
    assert event.body == body


@pytest.mark.parametrize(
    ("name", "value"),
    [
        *((name, None) for name in ENVELOPE),
        *(("position", value) for value in (0, True, 1.5, "1", 2**53)),
        *((name, value) for name in ("source", "epoch") for value in ("", "x" * 37, "a\0")),
        ("id", "Ada"),
        ("type", ""),
        ("time", ""),
        ("data", ["Ada"]),
    ],
)
def test_wrong_attribute_is_named_without_its_value(name: str, value: object) -> None:
    with pytest.raises(DecodeError, match=name) as refusal:
        decode(orjson.dumps({**ENVELOPE, name: value}))
    assert "Ada" not in str(refusal.value)


@max_examples(100)
@given(st.dictionaries(st.sampled_from([*ENVELOPE, "causationid"]), JSON, max_size=2))
def test_altered_envelope_raises_nothing_but_decode_error(changed: dict[str, Any]) -> None:
    with suppress(DecodeError):
        decode(json.dumps(ENVELOPE | changed, default=str).encode())


@given(st.binary())
@example(b'{"type":"\xff"}')
@example(b'{"data":{"a":' + b"[" * 100_000)
@example(b'{"data":{"a":' + b"9" * 100_000 + b"}}")
def test_arbitrary_bytes_raise_decode_error(body: bytes) -> None:
    with pytest.raises(DecodeError):
        decode(body)


def read_one(_session: object, events: list[Event[StartedData]]) -> None:
    """A handler of one class."""


def read_two(_session: object, events: list[Event[StartedData | EndedData]]) -> None:
    """A handler of two classes."""


def test_data_class_comes_from_hint_or_declaration() -> None:
    assert data_class_of(read_one) is StartedData
    assert data_class_of(read_two, EndedData) is EndedData


@pytest.mark.parametrize(("handler", "declared"), [(read_one, EndedData), (read_two, None)])
def test_data_class_must_fit_the_hint(handler: Any, declared: type[Any] | None) -> None:
    with pytest.raises(TypeError, match="needs a dataclass that fits its type hint"):
        data_class_of(handler, declared)
