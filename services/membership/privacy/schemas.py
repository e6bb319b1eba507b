from collections.abc import Mapping
from dataclasses import dataclass, make_dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Word
from infra.validation.query_strings import Paging
from services.membership.personal_data.access_log import ACCESS_KINDS
from services.membership.privacy.export import EXPORTS

ExportedRows = list[Mapping[str, object]]


@dataclass(frozen=True, kw_only=True)
class AccessResponse:
    """An entry in the access log.

    `member_id` is the id that the member had at the time of access. The member may since have been
    merged into another member.
    """

    member_id: UUID
    at: datetime
    who: str
    purpose: str
    what: Annotated[str, Word(*ACCESS_KINDS)]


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
