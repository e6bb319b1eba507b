from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.ids import new_id
from infra.validation.fields import (
    Count,
    Day,
    NewId,
    QueryCount,
    QueryFlag,
    UnitCode,
)
from infra.validation.query_strings import UnitPageQuery
from services.campaign.activities.schemas import KindWord, Link
from services.campaign.fields import FIRST_DAY, ImpersonalText
from services.campaign.templates.models import MAX_VERSIONS

MAX_MATERIAL_LENGTH = 20_000
MAX_LINKS = 20


@dataclass(frozen=True, kw_only=True)
class LinkToMaterial:
    title: Annotated[str, ImpersonalText()]
    url: Link


@dataclass(frozen=True, kw_only=True)
class VersionRequest:
    id: NewId = field(default_factory=new_id)
    title: Annotated[str, ImpersonalText()]
    material: Annotated[str | None, ImpersonalText(high=MAX_MATERIAL_LENGTH)] = None
    links: Annotated[list[LinkToMaterial], Length(max=MAX_LINKS)] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class VersionResponse(VersionRequest):
    template_id: UUID
    version: int
    created_at: datetime


@dataclass(frozen=True, kw_only=True)
class TemplateRequest(VersionRequest):
    unit: UnitCode
    kind: KindWord | None = None


@dataclass(frozen=True, kw_only=True)
class TemplateResponse(TemplateRequest):
    """A template. `grade` is the average of all reviews, across all versions."""

    version: int
    created_at: datetime
    shared_at: datetime | None
    grade: float | None
    reviews: int


@dataclass(frozen=True, kw_only=True)
class TemplateEdition:
    version: int
    title: str
    created_at: datetime
    grade: float | None
    reviews: int


@dataclass(frozen=True, kw_only=True)
class TemplateWhole(TemplateResponse):
    latest: int
    versions: list[TemplateEdition]


@dataclass(frozen=True, kw_only=True)
class TemplateListed:
    id: UUID
    unit: UnitCode
    kind: str | None
    title: str
    has_material: bool
    version: int
    created_at: datetime
    shared_at: datetime | None
    grade: float | None
    reviews: int


@dataclass(frozen=True, kw_only=True)
class TemplatesQuery(UnitPageQuery):
    kind: KindWord | None = None
    shared: QueryFlag | None = None


@dataclass(frozen=True, kw_only=True)
class TemplateQuery:
    version: Annotated[int | None, QueryCount(1, MAX_VERSIONS)] = None


@dataclass(frozen=True, kw_only=True)
class ShareRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class ReviewRequest:
    unit: UnitCode
    version: Annotated[int | None, Count(1, MAX_VERSIONS)] = None
    grade: Annotated[int, Count(1, 5)]
    text: Annotated[str | None, ImpersonalText(high=2000)] = None
    tried_on: Annotated[date, Day(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class ReviewResponse(ReviewRequest):
    template_id: UUID
    reviewed_at: datetime
