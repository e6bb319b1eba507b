"""Tests that `loader_of` gives the same results and errors as marshmallow."""

import dataclasses
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any, Literal
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st
from marshmallow import Schema, ValidationError, fields

from infra.domain.organisation.departures import JoinedData, LeftData
from infra.domain.organisation.merges import MergeData
from infra.domain.organisation.units import UnitData
from infra.events.fast_validation import loader_of
from infra.validation.fields import (
    ChoiceField,
    Code,
    Id,
    IsoDate,
    StrictBool,
    StrictInt,
    Text,
    UnitCode,
)
from infra.validation.partial_dates import PartialDay
from infra.validation.schema import schema_of
from services.metrics.counting import schemas as counting_schemas
from services.metrics.counting.schemas import ConversationData, ObligationData, TransferredData
from tests.infra.values import UUIDS, VALUES
from tests.support.example_counts import max_examples

pytestmark = pytest.mark.slow


@dataclass(frozen=True, kw_only=True)
class Inner:
    on: date
    open: bool | None = None


@dataclass(frozen=True, kw_only=True)
class Everything:
    """Covers every field type and option."""

    id: UUID
    unit: UnitCode
    on: Annotated[date, IsoDate(date(2015, 1, 1))]
    count: Annotated[int, StrictInt(1, 500)]
    open: bool
    source: Annotated[str, Text(2, 5)]
    kind: Literal["a", "b"]
    listed: list[date] = dataclasses.field(default_factory=list)
    sent: Annotated[str | None, Text(data_key="from")] = None
    none_too: UnitCode | None
    never_none: bool = False
    inner: Inner | None = None
    inners: list[Inner] = dataclasses.field(default_factory=list)
    none_in_list: list[Literal["x"] | None] | None = None


SCHEMAS = (
    Everything,
    UnitData,
    counting_schemas.JoinedData,
    counting_schemas.LeftData,
    TransferredData,
    counting_schemas.MergedData,
    ConversationData,
    ObligationData,
    JoinedData,
    LeftData,
    MergeData,
)
GOOD: dict[type, st.SearchStrategy[Any]] = {
    Code: st.sampled_from(["SE", "1280", "1280-rosengard", "a" * 64]),
    StrictInt: st.integers(1, 500),
    IsoDate: st.dates(date(2014, 12, 30)).map(str),
    StrictBool: st.booleans(),
    Id: UUIDS,
    PartialDay: st.builds(lambda day, end: str(day)[:end], st.dates(), st.sampled_from([4, 7, 10])),
    Text: st.text(min_size=1, max_size=40),
    fields.String: st.text(min_size=1, max_size=40),
}


def good(field: Any) -> st.SearchStrategy[Any]:
    """Return a Hypothesis strategy for mostly valid values of `field`."""
    if isinstance(field, ChoiceField):
        return st.sampled_from(list(field.validators[0].choices))
    if isinstance(field, fields.List):
        return st.lists(good(field.inner), max_size=3)
    if isinstance(field, fields.Nested):
        return data_for(field.schema) | VALUES
    return GOOD[type(field)]


def data_for(schema: Schema) -> st.SearchStrategy[Any]:
    """Return a Hypothesis strategy for valid, incomplete and invalid input to the schema."""
    known = {f.data_key or name: f for name, f in schema.load_fields.items()}
    right = st.fixed_dictionaries(
        {key: good(field) for key, field in known.items() if field.required},
        optional={key: good(field) for key, field in known.items() if not field.required},
    )
    spoilt = st.dictionaries(st.sampled_from([*known, "unknown"]), VALUES, max_size=2)
    whole = st.tuples(right, spoilt).map(lambda both: {**both[0], **both[1]})
    less = st.tuples(whole, st.sets(st.sampled_from(list(known)), max_size=1)).map(
        lambda both: {key: value for key, value in both[0].items() if key not in both[1]}
    )
    return st.one_of(right, whole, less)


def outcome(load: Any, data: Any) -> Any:
    """Return the loaded values with their types, or the validation messages."""
    try:
        loaded = load(data)
    except ValidationError as error:
        return error.normalized_messages()
    return {name: (value, type(value)) for name, value in vars(loaded).items()}


@pytest.mark.parametrize(
    "cls", SCHEMAS, ids=lambda data_class: f"{data_class.__module__}.{data_class.__name__}"
)
@max_examples(100)
@given(source=st.data())
def test_fast_schema_behaves_like_plain_marshmallow_schema(
    cls: type[Any], source: st.DataObject
) -> None:
    schema = schema_of(cls, ignore_unknown=True)
    data = source.draw(data_for(schema))
    assert outcome(loader_of(cls), data) == outcome(schema.load, data)


def test_validation_cache_does_not_confuse_true_with_1() -> None:
    load = loader_of(dataclasses.make_dataclass("Both", [("count", int, 0), ("open", bool, False)]))
    assert vars(load({"count": 1, "open": True})) == {"count": 1, "open": True}
    for data in ({"count": True}, {"count": 1.0}, {"open": 1}):
        with pytest.raises(ValidationError):
            load(data)


def test_unknown_fields_are_ignored_at_every_depth() -> None:
    unknown = {f"field_{number}": number for number in range(20)}
    load = loader_of(dataclasses.make_dataclass("Outer", [("inners", list[Inner])]))
    outer = load({"inners": [{"on": "2026-05-01", **unknown}], **unknown})
    assert outer.inners == [Inner(on=date(2026, 5, 1))]
