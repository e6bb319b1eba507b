from dataclasses import dataclass
from typing import Annotated

from infra.organisation.tree import KINDS, ROOT
from infra.validation.fields import Text, UnitCode, Word


@dataclass(frozen=True, kw_only=True)
class Branch:
    code: UnitCode
    name: str
    district: UnitCode | None


@dataclass(frozen=True, kw_only=True)
class UnitSearchQuery:
    """The search covers the unit `below` and its descendants. It ignores case."""

    below: UnitCode = ROOT
    search: Annotated[str, Text(0, 100)] = ""


@dataclass(frozen=True, kw_only=True)
class PlacedUnit:
    """A unit with the codes of the units above it, nearest first."""

    code: UnitCode
    name: str
    kind: Annotated[str, Word(*KINDS)]
    parent_name: str | None
    ancestors: list[UnitCode]
