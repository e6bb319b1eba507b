"""The fields that a file's columns can be mapped to, and their types.

They are derived from `RegisterRow`. A row's values are stored as JSON between the steps of an
import, so `restore_row` uses the types to turn them back into dates and other objects.
"""

from collections.abc import Callable, Mapping
from datetime import date
from functools import partial
from typing import Any
from uuid import UUID

from infra.programme.current import PROGRAMME
from infra.tables.fields import types_of
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import load, schema_of
from services.membership.importing.register_row import RegisterRow, RowRole
from services.membership.member_details.member import SIDE_ORGANISATIONS
from services.membership.member_details.schemas import UnionRequest

IS_MAPPABLE = {
    "personal_number": PROGRAMME.country.personal_number is not None,
    "affiliations": bool(SIDE_ORGANISATIONS),
    "union": PROGRAMME.features.trade_unions,
    "association": "association" in PROGRAMME.levels or "club" in PROGRAMME.levels,
    "is_name_partial": False,
    "has_left": False,
    "exemption": False,
    "recruiter_number": False,
    "language": len(PROGRAMME.languages) > 1,
}
"""Whether a column can be mapped to a field, for the fields where that is not always so.

Some fields depend on the programme. Those that are always False are derived from other cells.
"""

COLUMNS_WITHOUT_FIELD = dict.fromkeys(
    ("association", "care_of", "house_number", "role_unit"), "string"
)
"""These become parts of other fields. For example, `house_number` is added to `street`."""

FIELD_TYPES = {
    name: kind
    for name, kind in (types_of(schema_of(RegisterRow)) | COLUMNS_WITHOUT_FIELD).items()
    if IS_MAPPABLE.get(name.partition(".")[0], True)  # "union.organisation" follows "union".
}
"""Maps each field that can be imported from a file of members to its type."""

FEE_FIELDS = ("id", "member_number", "paid_until", "name", "unit", "joined_on")
"""The fields that are read from a treasurer's file, which only updates fees."""

DATE_FIELDS = [name for name, kind in FIELD_TYPES.items() if kind == "date"]


def _parse_date(text: str) -> PartialDate:
    """Parse a whole date. A year or a month, such as "1998-05", remains a text."""
    return date.fromisoformat(text) if len(text) > len("YYYY-MM") else text


PARSERS: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(DATE_FIELDS, _parse_date),
    "id": UUID,
    "union": partial(load, UnionRequest),
    "roles": lambda roles: [RowRole(**role) for role in roles],
}
"""Functions that convert a field's JSON value back to its Python type, such as a date."""


def restore_row(values: Mapping[str, Any]) -> RegisterRow:
    """Rebuild a RegisterRow from JSON values that `MemberRows` has already validated."""
    parsed = {name: PARSERS[name](values[name]) for name in values.keys() & PARSERS.keys()}
    return RegisterRow(**{**values, **parsed})
