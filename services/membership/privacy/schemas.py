from collections.abc import Mapping
from dataclasses import dataclass, make_dataclass
from uuid import UUID

from infra.config import SERVICES
from infra.privacy.schemas import Rows
from infra.validation.query_strings import Paging
from services.membership.privacy.export import EXPORTS, PROSPECT_SECTIONS

OTHER_SERVICES = tuple(name for name in SERVICES if name != "membership")


@dataclass(frozen=True, kw_only=True)
class AccessQuery(Paging):
    """Paging parameters for the access log."""


@dataclass(frozen=True, kw_only=True)
class EraseRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class ErasedProspectResponse:
    id: UUID


_OF_EVERY_EXPORT = [
    *((name, Mapping[str, Rows]) for name in OTHER_SERVICES),
    ("unit_names", Mapping[str, str]),
]

ExportResponse = make_dataclass(
    "ExportResponse",
    [
        ("member", Mapping[str, object]),
        *((name, Rows) for name in ("merged", *EXPORTS)),
        ("mentions", Mapping[str, Rows]),
        *_OF_EVERY_EXPORT,
    ],
)
"""Everything stored about a member: a list for each feature, and an object for each service."""

ProspectExportResponse = make_dataclass(
    "ProspectExportResponse",
    [
        ("prospect", Mapping[str, object]),
        *((name, Rows) for name in (*PROSPECT_SECTIONS, "contact_marks", "access_log")),
        *_OF_EVERY_EXPORT,
    ],
)
