"""Tests that `decode` gives the same results as a simple reference decoder."""

from typing import Any

import orjson
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from infra.domain.organisation.held_roles import EndedData, StartedData
from infra.errors import DecodeError
from infra.events.event import Event, data_class_of, decode
from tests.infra.events.plain_decode import plain_decode
from tests.infra.values import VALUES
from tests.support.example_counts import tried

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


def decoded(read: Any, body: bytes) -> Any:
    """Run the given decoder on the body, and return a result that tests can compare.

    On success, this is a tuple of the event, its body and details of its id. On a DecodeError, it
    is the type of the exception that caused the error.
    """
    try:
        event = read(body)
    except DecodeError as error:
        return type(error.__cause__)
    return event, event.body, event.id.int, event.id.is_safe, hash(event.id)


@tried(100)
@given(
    changed=st.dictionaries(st.sampled_from([*ENVELOPE, "causationid"]), JSON, max_size=2),
    left_out=st.sets(st.sampled_from(list(ENVELOPE)), max_size=1),
)
@example({"id": ENVELOPE["id"].replace("-", "")}, set())
@example({"id": "urn:uuid:" + ENVELOPE["id"]}, set())
@example({"position": True}, set())
@example({"position": 2**53}, set())
def test_decoder_agrees_with_reference_decoder_on_altered_envelopes(
    changed: dict[str, Any], left_out: set[str]
) -> None:
    envelope = {key: v for key, v in {**ENVELOPE, **changed}.items() if key not in left_out}
    try:
        body = orjson.dumps(envelope)
    except TypeError:
        return
    assert decoded(decode, body) == decoded(plain_decode, body)


@given(st.binary())
def test_decoder_agrees_with_reference_decoder_on_arbitrary_bytes(body: bytes) -> None:
    assert decoded(decode, body) == decoded(plain_decode, body)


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
