from collections.abc import Mapping
from dataclasses import dataclass, make_dataclass
from datetime import date
from uuid import UUID

from infra.validation.query_strings import Paging
from services.membership.privacy.export import EXPORTS

ExportedRows = list[Mapping[str, object]]


@dataclass(frozen=True, kw_only=True)
class MeResponse:
    """The member who has signed in."""

    id: UUID
    name: str | None
    email: str | None
    phone: str | None
    unit: str
    unit_name: str
    joined_on: date


@dataclass(frozen=True, kw_only=True)
class AccessQuery(Paging):
    """Paging parameters for the access log."""


@dataclass(frozen=True, kw_only=True)
class EraseRequest:
    """An empty object."""


ExportResponse = make_dataclass(
    "ExportResponse",
    [
        ("member", Mapping[str, object]),
        *((name, ExportedRows) for name in ("merged", *EXPORTS)),
    ],
)
"""Everything stored about a member, with one list for each feature."""
