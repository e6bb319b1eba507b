from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import ValidationError, validate
from marshmallow.validate import Length

from infra.organisation.tree import KINDS
from infra.validation.fields import Count, Flag, UnitCode, Word
from infra.validation.query_strings import Paging
from services.membership.units.events import MAX_POPULATION

MAX_UNITS = 5000


@dataclass(frozen=True, kw_only=True)
class EditionUnit:
    code: UnitCode
    name: str
    kind: Annotated[str, Word(*KINDS)]
    parent: UnitCode | None = None
    population: Annotated[int | None, Count(0, MAX_POPULATION)] = None


@dataclass(frozen=True, kw_only=True)
class EditionRequest:
    national: bool = True
    units: Annotated[list[EditionUnit], Length(max=MAX_UNITS)]


@dataclass(frozen=True, kw_only=True)
class EditionResponse:
    registered: int
    changed: int
    closed: int
    unchanged: int


@dataclass(frozen=True, kw_only=True)
class UnitRequest(EditionUnit):
    parent: UnitCode
    on: date | None = None


@dataclass(frozen=True, kw_only=True)
class UnitPatch:
    on: date
    name: str | None = None
    parent: UnitCode | None = None
    open: Annotated[
        bool | None, Flag(validate=validate.Equal(False, error="A unit can be closed, not opened."))
    ] = None

    def __post_init__(self) -> None:
        if self.name is None and self.parent is None and self.open is None:
            raise ValidationError("Send `name`, `parent` or `open`.")


@dataclass(frozen=True, kw_only=True)
class UnitResponse(EditionUnit):
    open: bool
    version: int
    valid_from: date


@dataclass(frozen=True, kw_only=True)
class UnitsQuery(Paging):
    kind: Annotated[str | None, Word(*KINDS)] = None
    parent: UnitCode | None = None
