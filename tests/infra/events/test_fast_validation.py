"""Tests that FastSchema gives the same results and errors as marshmallow."""

from datetime import date
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from marshmallow import Schema, ValidationError, fields, post_load, validates

from infra.events.fast_validation import FastSchema, make_fast
from infra.validation.fields import Code, Count, Data, Day, Flag, Id, Text, UnitData, Word
from services.metrics.counting import schemas as counting_schemas
from services.metrics.counting.schemas import ConversationData, ObligationData, TransferredData
from services.training.member_changes.schemas import JoinedData, LeftData, MergedData
from tests.example_counts import tried
from tests.infra.values import UUIDS, VALUES


class Inner(Data):
    """The nested schema used by the `Everything` test schema."""

    on = Day(required=True)
    open = Flag(load_default=None)


class Everything(Data):
    """A schema that covers every field type and option."""

    id = Id(required=True)
    unit = Code(required=True)
    on = Day(date(2015, 1, 1), required=True)
    count = Count(1, 500, required=True)
    open = Flag(required=True)
    source = Text(2, 5, required=True)
    kind = Word("a", "b", required=True)
    listed = fields.List(Day(), load_default=list)
    sent = Text(data_key="from", load_default=None)
    none_too = Code(allow_none=True)
    never_none = Flag(load_default=False)
    maybe = Id()
    inner = fields.Nested(Inner, load_default=None)
    inners = fields.List(fields.Nested(Inner), load_default=list)
    none_in_list = fields.List(Word("x", allow_none=True), load_default=None)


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
    MergedData,
)
GOOD: dict[type, st.SearchStrategy[Any]] = {
    Code: st.sampled_from(["SE", "1280", "1280-rosengard", "a" * 64]),
    Count: st.integers(1, 500),
    Day: st.dates(date(2014, 12, 30)).map(str),
    Flag: st.booleans(),
    Id: UUIDS,
    Text: st.text(min_size=1, max_size=40),
    fields.String: st.text(min_size=1, max_size=40),
}


def good(field: Any) -> st.SearchStrategy[Any]:
    """Return a Hypothesis strategy for mostly valid values of `field`."""
    if isinstance(field, Word):
        return st.sampled_from(list(field.validators[0].choices))
    if isinstance(field, fields.List):
        return st.lists(good(field.inner), max_size=3)
    if isinstance(field, fields.Nested):
        return data_for(type(field.schema)) | VALUES
    return GOOD[type(field)]


def data_for(schema: type[Schema]) -> st.SearchStrategy[Any]:
    """Return a Hypothesis strategy for valid, incomplete and invalid input to the schema."""
    known = {f.data_key or name: f for name, f in schema().load_fields.items()}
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
    return {name: (value, type(value)) for name, value in loaded.items()}


@pytest.mark.parametrize("schema", SCHEMAS, ids=lambda each: f"{each.__module__}.{each.__name__}")
@tried(100)
@given(source=st.data())
def test_fast_schema_behaves_like_plain_marshmallow_schema(
    schema: type[Schema], source: st.DataObject
) -> None:
    data = source.draw(data_for(schema))
    plain, fast = schema(), make_fast(schema())
    assert isinstance(fast, FastSchema)
    assert outcome(fast.load, data) == outcome(plain.load, data)


def test_validation_cache_does_not_confuse_true_with_1() -> None:
    schema = make_fast(Data.from_dict({"count": Count(), "open": Flag()})())
    assert schema.load({"count": 1, "open": True}) == {"count": 1, "open": True}
    for data in ({"count": True}, {"count": 1.0}, {"open": 1}):
        with pytest.raises(ValidationError):
            schema.load(data)


class Hooked(Data):
    """A schema with a `post_load` hook."""

    count = Count()

    @post_load
    def doubled(self, data: dict[str, Any], **_: Any) -> dict[str, Any]:
        return {"count": data["count"] * 2}


class Checked(Data):
    """A schema with a custom validator method."""

    count = Count()

    @validates("count")
    def not_seven(self, value: int, **_: Any) -> None:
        if value == 7:
            raise ValidationError("Seven.")


@pytest.mark.parametrize("schema", [Hooked(), Checked()])
def test_schema_with_hooks_is_not_optimised(schema: Schema) -> None:
    assert make_fast(schema) is schema
