from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.events.schema_hints import UnitCode, Version, between, characters, one_of
from infra.organisation.tree import KINDS
from services.membership.events import MembershipFact

MAX_POPULATION = 1_000_000_000
UnitName = Annotated[str, characters(1, 200, "Malmö")]
UnitKind = Annotated[str, one_of(KINDS)]
Population = Annotated[int, between(0, MAX_POPULATION)]


@dataclass(frozen=True)
class UnitFact(MembershipFact):
    """The state of a unit, effective from `valid_from`."""

    code: UnitCode
    name: UnitName
    kind: UnitKind
    parent: UnitCode | None
    population: Population | None
    open: bool
    version: Version
    valid_from: date


@dataclass(frozen=True)
class UnitRegistered(UnitFact, subject="unit/{code}"):
    """A unit was added to the organisation. `valid_from` is its first day."""


@dataclass(frozen=True)
class UnitChanged(UnitFact, subject="unit/{code}"):
    """A unit was renamed, moved, closed or reopened, effective from `valid_from`."""
