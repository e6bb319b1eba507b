"""The catalogue of commitments: tasks that the reform programme requires of units."""

import csv
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from infra.errors import NotFound

CATALOGUE_FILE = Path(__file__).parent / "data" / "commitments.csv"
LEVEL_OF_KIND = {
    "party": "party",
    "district": "district",
    "branch": "branch",
    "association": "branch",
}
"""Maps each unit kind to a commitment level. Associations use the branch level."""


@dataclass(frozen=True, slots=True)
class CommitmentKind:
    """A commitment in the catalogue, required of every unit at the listed levels.

    It must be fulfilled every year if `yearly` is true, and otherwise only once. Fields ending in
    `_sv` hold Swedish text.

    If the `fact` field is set, fulfilment is detected automatically, and `fulfilled_by` describes
    how. Otherwise a user must record the fulfilment.
    """

    key: str
    levels: tuple[str, ...]
    yearly: bool
    undertaking: str
    undertaking_sv: str
    fact: str | None
    fulfilled_by: str | None
    fulfilled_by_sv: str | None

    @property
    def reform(self) -> str:
        return self.key.split(".")[0]


def _read() -> Iterator[CommitmentKind]:
    with CATALOGUE_FILE.open(encoding="utf-8", newline="") as file:
        for row in csv.DictReader(file):
            yield CommitmentKind(
                key=row["key"],
                levels=tuple(row["levels"].split("|")),
                yearly=row["yearly"] == "yes",
                undertaking=row["undertaking"],
                undertaking_sv=row["undertaking_sv"],
                fact=row["fact"] or None,
                fulfilled_by=row["fulfilled_by"] or None,
                fulfilled_by_sv=row["fulfilled_by_sv"] or None,
            )


CATALOGUE = {kind.key: kind for kind in _read()}
REFORMS = tuple(dict.fromkeys(kind.reform for kind in CATALOGUE.values()))
COMMITMENTS_OF_KIND = {
    unit_kind: sum(level in kind.levels for kind in CATALOGUE.values())
    for unit_kind, level in LEVEL_OF_KIND.items()
}
"""The number of commitments that a unit of each kind has."""


def level_of(key: str, unit_kind: str) -> str | None:
    """Return the commitment level for a kind of unit.

    Returns None if the commitment is unknown or does not apply at that level.
    """
    level = LEVEL_OF_KIND.get(unit_kind)
    return level if key in CATALOGUE and level in CATALOGUE[key].levels else None


def get_commitment_kind(key: str) -> CommitmentKind:
    if key not in CATALOGUE:
        raise NotFound("There is no such commitment.")
    return CATALOGUE[key]
