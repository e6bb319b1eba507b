from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import (
    Code,
    Count,
    Day,
    Flag,
    Id,
    Items,
    Moment,
    NewId,
    QueryCount,
    QueryFlag,
    Text,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import nested
from services.campaign.activities.schemas import KindWord, Link
from services.campaign.fields import FIRST_DAY, ImpersonalText
from services.campaign.templates.models import MAX_VERSIONS

MAX_MATERIAL_LENGTH = 20_000
MAX_LINKS = 20


@dataclass(frozen=True, kw_only=True)
class LinkToMaterial:
    title: Annotated[str, ImpersonalText(required=True)]
    url: Annotated[str, Link(required=True)]


@dataclass(frozen=True, kw_only=True)
class VersionRequest:
    id: Annotated[UUID, NewId()]
    title: Annotated[str, ImpersonalText(required=True)]
    material: Annotated[str | None, ImpersonalText(high=MAX_MATERIAL_LENGTH, load_default=None)]
    links: Annotated[
        list[LinkToMaterial], Items(nested(LinkToMaterial), MAX_LINKS, load_default=list)
    ]


@dataclass(frozen=True, kw_only=True)
class VersionResponse(VersionRequest):
    template_id: Annotated[UUID, Id()]
    version: Annotated[int, Count()]
    created_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class TemplateRequest(VersionRequest):
    unit: Annotated[str, Code(required=True)]
    kind: Annotated[str | None, KindWord(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class TemplateResponse(TemplateRequest):
    """A template. `grade` is the average of all reviews, across all versions."""

    version: Annotated[int, Count()]
    created_at: Annotated[datetime, Moment()]
    shared_at: Annotated[datetime | None, Moment(allow_none=True)]
    grade: Annotated[float | None, fields.Float(allow_none=True)]
    reviews: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class TemplateEdition:
    version: Annotated[int, Count()]
    title: Annotated[str, Text()]
    created_at: Annotated[datetime, Moment()]
    grade: Annotated[float | None, fields.Float(allow_none=True)]
    reviews: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class TemplateWhole(TemplateResponse):
    latest: Annotated[int, Count()]
    versions: Annotated[list[TemplateEdition], fields.List(nested(TemplateEdition))]


@dataclass(frozen=True, kw_only=True)
class TemplateListed:
    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    kind: Annotated[str | None, Text(allow_none=True)]
    title: Annotated[str, Text()]
    has_material: Annotated[bool, Flag()]
    version: Annotated[int, Count()]
    created_at: Annotated[datetime, Moment()]
    shared_at: Annotated[datetime | None, Moment(allow_none=True)]
    grade: Annotated[float | None, fields.Float(allow_none=True)]
    reviews: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class TemplatesQuery(UnitPageQuery):
    kind: Annotated[str | None, KindWord(load_default=None)]
    shared: Annotated[bool | None, QueryFlag(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class TemplateQuery:
    version: Annotated[int | None, QueryCount(1, MAX_VERSIONS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ShareRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class ReviewRequest:
    unit: Annotated[str, Code(required=True)]
    version: Annotated[int | None, Count(1, MAX_VERSIONS, load_default=None)]
    grade: Annotated[int, Count(1, 5, required=True)]
    text: Annotated[str | None, ImpersonalText(high=2000, load_default=None)]
    tried_on: Annotated[date, Day(FIRST_DAY, required=True)]


@dataclass(frozen=True, kw_only=True)
class ReviewResponse(ReviewRequest):
    template_id: Annotated[UUID, Id()]
    reviewed_at: Annotated[datetime, Moment()]
