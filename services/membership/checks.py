"""Unit constants and checks that several features share."""

import csv
from collections.abc import Callable, Collection
from pathlib import Path

from infra.errors import invalid
from infra.organisation.tree import KINDS, Tree

ACTIVE_KINDS = tuple(kind for kind in KINDS if kind != "side_organisation")
_SIDE_FILE = Path(__file__).parent / "units" / "data" / "side_organisations.csv"
SIDE_ORGANISATIONS = {
    row["code"]: row["name"] for row in csv.DictReader(_SIDE_FILE.read_text("utf-8").splitlines())
}
"""The names of the party's affiliated organisations, by unit code.

These units are missing from the organisation file, so the loader adds them.
"""

Reaches = Callable[[str], bool]
"""A function that returns whether the caller has access to a unit."""


CheckReach = Callable[[str], None]
"""A function that raises Forbidden unless the caller has access to a unit."""


def reaches_all(_: str) -> bool:
    """Allow every unit, as a party-wide token does."""
    return True


def check_open_unit(
    tree: Tree, code: str, kinds: Collection[str] = ACTIVE_KINDS, field: str = "unit"
) -> None:
    """Raise Invalid unless the unit is open and its kind is in `kinds`."""
    node = tree.check_known(code, field)
    if node.kind not in kinds:
        raise invalid(field, f"Use a unit of one of these kinds: {', '.join(kinds)}.")
    if not node.open:
        raise invalid(field, "The unit is closed. Use an open one.")
