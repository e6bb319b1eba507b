"""Requests and responses about snapshots."""

import re
from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated, Any

import orjson
from marshmallow import ValidationError, fields

from infra.validation.fields import Code, Count, Day, Moment, Text
from infra.validation.schema import ListOf, schema_of
from services.metrics.goals.schemas import FIRST_YEAR, LAST_YEAR, GoalResponse, UnitResponse

NAME = re.compile(r"^[a-z0-9][a-z0-9-]{0,63}\Z")


class SnapshotName(fields.String):
    def __init__(self, **kwargs: Any) -> None:
        shape = {"pattern": NAME.pattern.replace(r"\Z", "$"), "minLength": 1, "maxLength": 64}
        super().__init__(metadata={**shape, "example": "kongress-2025"}, **kwargs)

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        text = super()._deserialize(value, attr, data, **kwargs)
        if not NAME.match(text):
            raise ValidationError("Use 1 to 64 lower-case letters a to z, digits and hyphens.")
        return text


@dataclass(frozen=True, kw_only=True)
class SnapshotRequest:
    name: Annotated[str, SnapshotName(required=True)]
    unit: Annotated[str, Code(load_default="SE")]
    year: Annotated[int, Count(FIRST_YEAR, LAST_YEAR, required=True)]
    as_of: Annotated[date | None, Day(date(FIRST_YEAR, 1, 1), load_default=None)]


@dataclass(frozen=True, kw_only=True)
class SnapshotQuery:
    unit: Annotated[str, Code(load_default="SE")]


@dataclass(frozen=True, kw_only=True)
class FrozenUnitResponse(UnitResponse):
    goals: Annotated[list[GoalResponse], ListOf(GoalResponse)]


@dataclass(frozen=True, kw_only=True)
class FrozenResponse:
    unit: Annotated[str, Code()]
    year: Annotated[int, Count()]
    as_of: Annotated[date, Day()]
    units: Annotated[list[FrozenUnitResponse], ListOf(FrozenUnitResponse)]


class StoredContent(fields.Nested):
    """Outputs the stored JSON byte for byte, so that it still matches the checksum."""

    def __init__(self) -> None:
        super().__init__(schema_of(FrozenResponse))

    def serialize(self, attr: str, obj: Any, accessor: Any = None, **kwargs: Any) -> Any:
        return orjson.Fragment(getattr(obj, attr))


@dataclass(frozen=True, kw_only=True)
class SnapshotResponse:
    """A snapshot. `checksum` is the SHA-256 of `content` as compact JSON with sorted keys."""

    name: Annotated[str, SnapshotName()]
    taken_at: Annotated[datetime, Moment()]
    checksum: Annotated[str, Text()]
    content: Annotated[str, StoredContent()]
