"""Tests that a field's type and default decide what its schema accepts."""

from dataclasses import dataclass, field, make_dataclass
from datetime import date
from typing import Annotated, Any, Literal

import pytest
from marshmallow.validate import Length

from infra.core.errors import Invalid
from infra.core.ids import new_id
from infra.validation.fields import NewId, Text
from infra.validation.schema import UNSET, dump, load, schema_of

Name = Annotated[str, Text(1, 5)]


@dataclass(frozen=True, kw_only=True)
class Part:
    day: date


@dataclass(frozen=True, kw_only=True)
class Sample:
    name: Name
    count: int | None
    alias: Name | None = None
    kind: Literal["a", "b"] = "a"
    parts: Annotated[list[Part], Length(max=1)] = field(default_factory=list)
    flags: dict[str, bool] = UNSET


LEAST = {"name": "Eva", "count": None}


def errors(values: dict[str, Any]) -> dict[str, list[str]]:
    with pytest.raises(Invalid) as refused:
        load(Sample, values)
    return refused.value.errors


def test_fields_without_default_are_required() -> None:
    assert list(errors({})) == ["name", "count"]


def test_field_redeclared_without_default_is_required() -> None:
    @dataclass(frozen=True, kw_only=True)
    class Stricter(Sample):
        alias: Name | None

    assert schema_of(Stricter).fields["alias"].required


def test_fields_left_out_get_their_defaults() -> None:
    assert load(Sample, LEAST) == Sample(name="Eva", count=None)


def test_only_types_with_none_accept_null() -> None:
    nulls = dict.fromkeys(schema_of(Sample).fields)
    assert list(errors(nulls)) == ["name", "kind", "parts", "flags"]


@pytest.mark.parametrize(
    ("values", "name"),
    [
        ({"count": "1"}, "count"),
        ({"alias": "Gunilla"}, "alias"),
        ({"kind": "c"}, "kind"),
        ({"parts": [{"day": "20261123"}]}, "parts.0.day"),
        ({"parts": [{"day": "2026-11-23"}] * 2}, "parts"),
        ({"flags": {"open": 1}}, "flags.open.value"),
        ({"other": 1}, "other"),
    ],
)
def test_wrong_value_is_rejected_by_name(values: dict[str, Any], name: str) -> None:
    assert list(errors(LEAST | values)) == [name]


def test_unknown_fields_can_be_ignored_at_every_depth() -> None:
    unknown = {f"new_{number}": 1 for number in range(50)}
    values = {**LEAST, **unknown, "parts": [{"day": "2026-11-23", **unknown}]}
    loaded = schema_of(Sample, ignore_unknown=True).load(values)
    assert loaded.parts == [Part(day=date(2026, 11, 23))]


def test_unset_field_is_left_out_of_a_response() -> None:
    shown = dump(Sample, Sample(name="Eva", count=1))
    assert shown == {"name": "Eva", "count": 1, "alias": None, "kind": "a", "parts": []}


def test_type_without_a_field_is_refused() -> None:
    with pytest.raises(TypeError, match="Name one with Annotated"):
        schema_of(make_dataclass("Odd", [("value", int | str)]))


@pytest.mark.parametrize("option", ["required", "allow_none", "load_default"])
def test_option_that_repeats_the_type_is_refused(option: str) -> None:
    options: dict[str, Any] = {option: True}
    with pytest.raises(TypeError, match=option):
        schema_of(make_dataclass("Old", [("name", Annotated[str, Text(**options)])]))


def test_new_id_is_generated_if_missing_or_null() -> None:
    @dataclass(frozen=True, kw_only=True)
    class Record:
        id: NewId = field(default_factory=new_id)

    chosen = new_id()
    assert load(Record, {"id": str(chosen)}).id == chosen
    assert len({load(Record, values).id.int for values in ({}, {}, {"id": None})}) == 3
