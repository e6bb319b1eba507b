"""Unit search, for the menu and the public pages."""

from dataclasses import dataclass
from typing import Annotated

from infra.core.errors import NotFound, recheck_after_pending_events
from infra.localisation.texts.sorting import name_key
from infra.programme.tree import KINDS, ROOT, Tree
from infra.validation.fields import ChoiceField, QueryBool, Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class Branch:
    code: UnitCode
    name: str
    district: UnitCode | None


@dataclass(frozen=True, kw_only=True)
class UnitSearchQuery:
    """A case-insensitive search for units by name, among the unit `below` and its descendants."""

    below: UnitCode = ROOT
    search: Annotated[str, Text(0, 100)] = ""


@dataclass(frozen=True, kw_only=True)
class PlacedUnitQuery:
    wait: QueryBool = False
    """Whether to wait briefly for a change of the unit that was saved just now."""


@dataclass(frozen=True, kw_only=True)
class PlacedUnit:
    """A unit with the codes of the units above it, nearest first."""

    code: UnitCode
    name: str
    kind: Annotated[str, ChoiceField(*KINDS)]
    parent_name: str | None
    ancestors: list[UnitCode]


MAX_HITS = 50


def describe_unit(tree: Tree, code: str) -> PlacedUnit:
    unit = tree.get(code)
    if unit is None:
        raise recheck_after_pending_events(NotFound("There is no such unit."))
    parent = tree.get(unit.parent or "")
    return PlacedUnit(
        code=unit.code,
        name=unit.name,
        kind=unit.kind,
        parent_name=parent.name if parent else None,
        ancestors=list(tree.path(code)[1:]),
    )


def search_units(tree: Tree, query: UnitSearchQuery) -> list[PlacedUnit]:
    tree.check_known(query.below, "below")
    text = query.search.lower()
    hits = [
        unit
        for unit in tree
        if unit.open and text in unit.name.lower() and tree.within(unit.code, query.below)
    ]
    hits.sort(key=lambda hit: (len(tree.path(hit.code)), name_key(hit.name)))
    return [describe_unit(tree, unit.code) for unit in hits[:MAX_HITS]]
