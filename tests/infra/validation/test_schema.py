"""Tests that oversized requests are rejected quickly and with a short response."""

from dataclasses import dataclass, field
from typing import Annotated, Any
from unittest.mock import Mock

import pytest
from marshmallow.validate import Length

from infra.core.errors import Invalid
from infra.validation.fields import Text
from infra.validation.schema import MAX_ERRORS, load, schema_of

validated: list[str] = []


class SlowText(Text):
    """A text field of up to 5 characters with a validator that records each call."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(max_length=5, **kwargs)
        self.validators.append(validated.append)


@dataclass(frozen=True, kw_only=True)
class Part:
    number: int


@dataclass(frozen=True, kw_only=True)
class Sample:
    text: Annotated[str | None, SlowText()] = None
    texts: Annotated[list[Annotated[str, SlowText()]], Length(max=3)] = field(default_factory=list)
    parts: list[Part] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class Collections:
    samples: list[Sample]
    by_key: Annotated[dict[str, Annotated[str, SlowText()]], Length(max=2)]


def refusal(values: dict[str, Any]) -> Invalid:
    validated.clear()
    with pytest.raises(Invalid) as refused:
        load(Sample, values)
    return refused.value


@pytest.mark.parametrize(
    ("values", "field"),
    [
        ({"text": "x" * 6}, "text"),
        ({"texts": ["x" * 6]}, "texts.0"),
        ({"texts": ["x"] * 4}, "texts"),
    ],
)
def test_overlong_value_is_rejected_before_other_validators_run(
    values: dict[str, Any], field: str
) -> None:
    problem = refusal(values)
    assert list(problem.errors) == [field]
    assert validated == []


@pytest.mark.parametrize("value", [5, ["x"] * 9, {"a": 1}])
def test_value_of_wrong_type_gets_a_type_error(value: Any) -> None:
    assert refusal({"text": value}).errors == {"text": ["Not a valid string."]}


def test_values_within_length_limits_are_loaded() -> None:
    sample = load(Sample, {"text": None, "texts": ["x" * 5] * 3, "parts": [{"number": 1}]})
    assert sample == Sample(text=None, texts=["x" * 5] * 3, parts=[Part(number=1)])


@pytest.mark.slow
def test_response_lists_at_most_100_errors() -> None:
    problem = refusal({"parts": [{"number": "many"}] * 5000})
    assert len(problem.errors) == MAX_ERRORS
    assert problem.errors["parts.0.number"] == ["Not a whole number."]
    assert problem.detail == "Some fields are wrong. The first 100 are listed."


def test_object_with_too_many_fields_gets_one_error() -> None:
    values = {str(number): number for number in range(5000)}
    assert refusal(values).errors == {
        "body": ["Has 5000 fields. Send only the 3 that are documented."]
    }
    assert list(refusal({"parts": [values]}).errors) == ["parts.0"]


@pytest.mark.parametrize("by_key", [{"a": "x" * 6}, dict.fromkeys("abc", "x")])
def test_overlong_map_or_map_value_is_rejected_before_other_validators_run(by_key: Any) -> None:
    validated.clear()
    with pytest.raises(Invalid):
        load(Collections, {"samples": [], "by_key": by_key})
    assert validated == []


@pytest.mark.parametrize(("is_event", "expected"), [(False, {0, 1, 2, 3, 4}), (True, set())])
def test_others_can_run_before_each_value_of_a_request_but_not_of_an_event(
    monkeypatch: pytest.MonkeyPatch, is_event: bool, expected: set[int]
) -> None:
    pauses: set[int] = set()
    cooperative_yield = Mock(side_effect=lambda: pauses.add(len(validated)))
    monkeypatch.setattr("infra.validation.cost_limits.cooperative_yield", cooperative_yield)
    validated.clear()
    values = {"samples": [{"text": "a", "texts": ["b", "c"]}], "by_key": {"x": "d", "y": "e"}}
    schema_of(Collections, ignore_unknown=is_event).load(values)
    assert validated == [*"abcde"]
    assert pauses == expected
