"""Reads and validates a CSV file that describes the whole organisation."""

import csv
import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Annotated, Any

from infra.errors import Invalid
from infra.organisation.tree import KINDS, ROOT
from infra.validation.fields import Count, UnitCode, Word
from services.membership.member_record.member import SIDE_ORGANISATIONS

MAX_POPULATION = 1_000_000_000

REFERENCE = Path(__file__).parent / "data" / "organisation.csv"
PARTY_NAME = "Partiet"

DISTRICTS = 26
BRANCHES = 290
PARENT_KIND = {
    "district": "party",
    "branch": "district",
    "association": "branch",
    "club": "branch",
    "side_organisation": "party",
}

COLUMNS = ("municipality_code", "municipality_name", "population", "district_code", "district_name")

Errors = dict[str, list[str]]


@dataclass(frozen=True, kw_only=True)
class EditionUnit:
    code: UnitCode
    name: str
    """The unit's name."""
    kind: Annotated[str, Word(*KINDS)]
    """The unit's level in the organisation."""
    parent: UnitCode | None = None
    """The code of the unit above."""
    population: Annotated[int | None, Count(0, MAX_POPULATION)] = None
    """The number of inhabitants in the unit's area."""


def reference_units() -> list[EditionUnit]:
    """Return the units in the national organisation file that ships with Samtal."""
    with REFERENCE.open(encoding="utf-8", newline="") as file:
        return parse_units(enumerate(csv.DictReader(file), start=2))


def read_units(rows: Iterable[tuple[int, Mapping[str, str]]]) -> list[dict[str, Any]]:
    """Like `parse_units`, but return dicts for use in a JSON request."""
    return [asdict(unit) for unit in parse_units(rows)]


def parse_units(rows: Iterable[tuple[int, Mapping[str, str]]]) -> list[EditionUnit]:
    """Build the organisation's units from pairs of (row number, CSV row).

    The result contains the party, side organisations, districts and branches. The populations of
    the districts and the party are summed from their branches. Raises Invalid, listing the columns
    and rows that have errors.
    """
    errors: Errors = defaultdict(list)
    branches: list[EditionUnit] = []
    district_names: dict[str, str] = {}
    populations: Counter[str] = Counter()
    for number, cells in rows:
        for column, error in _wrong_cells(cells):
            errors[column].append(f"Row {number}: {error}")
        if errors:
            continue
        district, population = cells["district_code"], int(cells["population"])
        if district_names.setdefault(district, cells["district_name"]) != cells["district_name"]:
            errors["district_name"].append(f"Row {number}: the district has two names.")
        populations[district] += population
        code, name = cells["municipality_code"], cells["municipality_name"]
        branches.append(_unit(code, name, "branch", district, population))
    if errors:
        raise Invalid("The file is not an edition of the organisation.", dict(errors))
    units = [_unit(ROOT, PARTY_NAME, "party", None, populations.total())]
    for code, name in SIDE_ORGANISATIONS.items():
        units.append(_unit(code, name, "side_organisation", ROOT, None))
    for code, name in district_names.items():
        units.append(_unit(code, name, "district", ROOT, populations[code]))
    return units + branches


def check_organisation(units: Sequence[EditionUnit], *, national: bool) -> None:
    """Raise Invalid, listing every error, unless the units form one valid tree.

    If `national` is set, the tree must have 26 districts and 290 branches.
    """
    errors: Errors = defaultdict(list)
    roots = [unit for unit in units if unit.kind == "party" or unit.parent is None]
    if [(unit.code, unit.kind) for unit in roots] != [(ROOT, "party")]:
        errors["units"].append(f"There must be one root: the party, with the code {ROOT}.")
    kinds = Counter(unit.kind for unit in units)
    if national and (kinds["district"], kinds["branch"]) != (DISTRICTS, BRANCHES):
        errors["units"].append(
            f"A national edition has {DISTRICTS} districts and {BRANCHES} branches; "
            f"this one has {kinds['district']} and {kinds['branch']}."
        )
    by_code = {unit.code: unit for unit in units}
    counts = Counter(unit.code for unit in units)
    cyclic = _find_cyclic({unit.code: unit.parent for unit in units})
    for index, unit in enumerate(units):
        if counts[unit.code] > 1:
            errors[f"units.{index}.code"].append("Another unit has the same code.")
        error = "The unit is below itself." if unit.code in cyclic else _wrong_parent(unit, by_code)
        if error is not None:
            errors[f"units.{index}.parent"].append(error)
    if errors:
        raise Invalid("The edition is wrong. Nothing was changed.", dict(errors))


def _wrong_parent(unit: EditionUnit, by_code: dict[str, EditionUnit]) -> str | None:
    kind = PARENT_KIND.get(unit.kind)
    if kind is None:
        return None if unit.parent is None else "The party has no parent."
    if unit.parent is None:
        return "The unit needs a parent."
    parent = by_code.get(unit.parent)
    if parent is None:
        return "There is no such unit in the edition."
    return None if parent.kind == kind else f"The parent must be a {kind}."


def _find_cyclic(parents: dict[str, str | None]) -> set[str]:
    """Return the codes of units that are their own ancestors, in linear time."""
    cyclic: set[str] = set()
    visited: set[str] = set()
    for code in parents:
        path: dict[str, None] = {}
        ancestor: str | None = code
        while ancestor in parents and ancestor not in visited and ancestor not in path:
            path[ancestor] = None
            ancestor = parents[ancestor]
        if ancestor in path:
            codes = list(path)
            cyclic.update(codes[codes.index(ancestor) :])
        visited.update(path)
    return cyclic


def _wrong_cells(cells: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    for column in COLUMNS:
        if not cells.get(column):
            yield column, "empty."
    if not re.fullmatch("[0-9]{1,9}", cells.get("population") or "0"):
        yield "population", "not a whole number of at most nine digits."


def _unit(
    code: str, name: str, kind: str, parent: str | None, population: int | None
) -> EditionUnit:
    return EditionUnit(code=code, name=name, kind=kind, parent=parent, population=population)
