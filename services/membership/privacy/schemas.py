from collections.abc import Mapping
from dataclasses import dataclass, make_dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Id, Moment, Text, Word
from infra.validation.query_strings import Paging
from services.membership.personal_data.access_log import ACCESS_KINDS
from services.membership.privacy.export import EXPORTS

ExportedRows = Annotated[list[Mapping[str, object]], fields.List(fields.Dict())]


@dataclass(frozen=True, kw_only=True)
class AccessResponse:
    """An entry in the access log.

    `member_id` is the id that the member had at the time of access. The member may since have been
    merged into another member.
    """

    member_id: Annotated[UUID, Id()]
    at: Annotated[datetime, Moment()]
    who: Annotated[str, Text()]
    purpose: Annotated[str, Text()]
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
        ("member", Annotated[Mapping[str, object], fields.Dict()]),
        *((name, ExportedRows) for name in ("merged", *EXPORTS)),
    ],
)
"""Everything stored about a member, with one list for each feature."""
