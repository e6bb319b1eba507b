"""Lays out the changes that `outgoing.py` lists for the fee system as an Excel file."""

from collections.abc import Collection, Sequence
from typing import Any

from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.localisation.texts import TEXTS
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.membership.register.fee_system.outgoing import (
    FeeSystemChange,
    count_unsent_changes,
    shows_departures,
)
from services.membership.register.fee_system.retired_numbers import RETIRED_NUMBERS
from services.membership.register.lists.list_export import MAX_EXPORTED_MEMBERS, reason_in_words

HEADINGS = TEXTS["member_list"] | TEXTS["fee_system"]


def check_size(session: Session, tree: Tree, unit: str, scopes: Collection[str]) -> None:
    """Raise Invalid if the download of changes for the fee system would have too many members."""
    if count_unsent_changes(session, tree, unit, scopes) > MAX_EXPORTED_MEMBERS:
        remedy = "Import the fee system's file first, or choose a smaller unit."
        raise invalid("unit", f"An export has at most {MAX_EXPORTED_MEMBERS:,} members. {remedy}")


def columns_of(fields: Sequence[str]) -> list[str]:
    """Return the columns of the Excel file of changes for the fee system."""
    columns = ["change", "member_number", *fields]
    if shows_departures(fields):
        columns.append("reason")
    columns.insert(columns.index("unit"), "unit_name")
    uses_personal_numbers = PROGRAMME.country.personal_number is not None
    if not uses_personal_numbers and "personal_number" in columns:
        columns.remove("personal_number")
    return [*columns, "id"]


def row_of(tree: Tree, change: FeeSystemChange, columns: Sequence[str]) -> list[Any]:
    """Return a change's cells in the Excel file, with codes and lists written out as text."""
    changed = ", ".join(HEADINGS[name] for name in change.changed)
    words = {
        "change": HEADINGS["joiner"] if change.is_new else changed,
        "unit_name": tree.check_known(change.unit).name,
        "reason": reason_in_words(change.reason),
        RETIRED_NUMBERS: ", ".join(change.retired_numbers),
        "id": str(change.id),
    }
    cells = vars(change) | words
    return [cells[name] for name in columns]
