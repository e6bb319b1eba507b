from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.organisation.tree import KINDS
from infra.validation.fields import Count, Text, UnitCode, Version, Word
from services.membership.events import MembershipFact

MAX_POPULATION = 1_000_000_000
UnitName = Annotated[str, Text(1, 200, metadata={"examples": ["Malmö"]})]
UnitKind = Annotated[str, Word(*KINDS)]
Population = Annotated[int, Count(0, MAX_POPULATION)]


@dataclass(frozen=True, kw_only=True)
class UnitFact(MembershipFact):
    """The state of a unit, effective from `valid_from`."""

    code: UnitCode
    name: UnitName
    kind: UnitKind
    parent: UnitCode | None = None
    population: Population | None = None
    open: bool
    version: Version
    valid_from: date


@dataclass(frozen=True, kw_only=True)
class UnitRegistered(UnitFact, subject="unit/{code}"):
    """A unit was added to the organisation. `valid_from` is its first day."""


@dataclass(frozen=True, kw_only=True)
class UnitChanged(UnitFact, subject="unit/{code}"):
    """A unit was renamed, moved, closed or reopened, effective from `valid_from`."""
