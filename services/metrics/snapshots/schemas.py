"""Requests and responses about snapshots."""

import re
from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated, Any

import orjson
from marshmallow import ValidationError, fields

from infra.validation.fields import Count, Day, UnitCode
from infra.validation.schema import schema_of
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
    name: Annotated[str, SnapshotName()]
    unit: UnitCode = "SE"
    year: Annotated[int, Count(FIRST_YEAR, LAST_YEAR)]
    as_of: Annotated[date | None, Day(date(FIRST_YEAR, 1, 1))] = None


@dataclass(frozen=True, kw_only=True)
class SnapshotQuery:
    unit: UnitCode = "SE"


@dataclass(frozen=True, kw_only=True)
class FrozenUnitResponse(UnitResponse):
    goals: list[GoalResponse]


@dataclass(frozen=True, kw_only=True)
class FrozenResponse:
    unit: UnitCode
    year: int
    as_of: date
    units: list[FrozenUnitResponse]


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
    taken_at: datetime
    checksum: str
    content: Annotated[str, StoredContent()]
