from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import ValidationError, validate

from infra.organisation.tree import KINDS
from infra.validation.fields import Code, Count, Day, Flag, Items, Text, Word
from infra.validation.query_strings import Paging
from infra.validation.schema import nested
from services.membership.units.events import MAX_POPULATION

MAX_UNITS = 5000


@dataclass(frozen=True, kw_only=True)
class EditionUnit:
    code: Annotated[str, Code(required=True)]
    name: Annotated[str, Text(required=True)]
    kind: Annotated[str, Word(*KINDS, required=True)]
    parent: Annotated[str | None, Code(load_default=None, allow_none=True)]
    population: Annotated[int | None, Count(0, MAX_POPULATION, load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class EditionRequest:
    national: Annotated[bool, Flag(load_default=True)]
    units: Annotated[list[EditionUnit], Items(nested(EditionUnit), MAX_UNITS, required=True)]


@dataclass(frozen=True, kw_only=True)
class EditionResponse:
    registered: Annotated[int, Count()]
    changed: Annotated[int, Count()]
    closed: Annotated[int, Count()]
    unchanged: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class UnitRequest(EditionUnit):
    parent: Annotated[str, Code(required=True)]
    on: Annotated[date | None, Day(load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class UnitPatch:
    on: Annotated[date, Day(required=True)]
    name: Annotated[str | None, Text(load_default=None)]
    parent: Annotated[str | None, Code(load_default=None)]
    open: Annotated[
        bool | None,
        Flag(
            load_default=None,
            validate=validate.Equal(False, error="A unit can be closed, not opened."),
        ),
    ]

    def __post_init__(self) -> None:
        if self.name is None and self.parent is None and self.open is None:
            raise ValidationError("Send `name`, `parent` or `open`.")


@dataclass(frozen=True, kw_only=True)
class UnitResponse(EditionUnit):
    open: Annotated[bool, Flag()]
    version: Annotated[int, Count()]
    valid_from: Annotated[date, Day()]


@dataclass(frozen=True, kw_only=True)
class UnitsQuery(Paging):
    kind: Annotated[str | None, Word(*KINDS, load_default=None)]
    parent: Annotated[str | None, Code(load_default=None)]
