"""The requests and responses of activity templates, their versions and their reviews.

A template is a reusable description of an activity. Its title, material and links belong to a
version, and creating a template also creates its first version.
"""

from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.validation.fields import IsoDate, NewId, QueryBool, QueryInt, StrictInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.campaign.activities.schemas import KindWord, Link
from services.campaign.fields import FIRST_DAY, ImpersonalText

MAX_VERSIONS = 200
MAX_MATERIAL_LENGTH = 20_000
MAX_LINKS = 20


@dataclass(frozen=True, kw_only=True)
class LinkToMaterial:
    title: Annotated[str, ImpersonalText()]
    url: Link
    """The material's URL."""


@dataclass(frozen=True, kw_only=True)
class VersionRequest:
    id: NewId = field(default_factory=new_id)
    title: Annotated[str, ImpersonalText()]
    material: Annotated[str | None, ImpersonalText(max_length=MAX_MATERIAL_LENGTH)] = None
    """Instructions for holding the activity."""
    links: Annotated[list[LinkToMaterial], Length(max=MAX_LINKS)] = field(default_factory=list)
    """Links to further material."""


@dataclass(frozen=True, kw_only=True)
class VersionChange:
    """What differs from the template's latest version."""

    title: Annotated[str, ImpersonalText()] = UNSET
    material: Annotated[str | None, ImpersonalText(max_length=MAX_MATERIAL_LENGTH)] = UNSET
    links: Annotated[list[LinkToMaterial], Length(max=MAX_LINKS)] = UNSET


@dataclass(frozen=True, kw_only=True)
class VersionResponse(VersionRequest):
    template_id: UUID
    version: int
    created_at: datetime


@dataclass(frozen=True, kw_only=True)
class TemplateHosting:
    members_may_host: bool = False
    """Whether members of the template's unit, and of those below it, may offer to host it."""


@dataclass(frozen=True, kw_only=True)
class TemplateRequest(VersionRequest, TemplateHosting):
    unit: UnitCode
    kind: KindWord | None = None
    """The kind of activity that the template is for."""


@dataclass(frozen=True, kw_only=True)
class Usage:
    activities: int
    """How many held activities used the template."""
    participants: int
    """The total attendance of those activities, including guests."""
    guests: int
    """How many of the participants were guests."""


@dataclass(frozen=True, kw_only=True)
class TemplateResponse(TemplateRequest, Usage):
    """An activity template. `grade` is the average grade in the reviews of all its versions."""

    version: int
    created_at: datetime
    shared_at: datetime | None
    grade: float | None
    reviews: int


# One version, as it appears in a template's list of versions.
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
    """The number of the latest version."""
    versions: list[TemplateEdition]
    """All versions of the template."""


@dataclass(frozen=True, kw_only=True)
class TemplateListed(Usage):
    id: UUID
    unit: UnitCode
    kind: str | None
    """The kind of activity that the template is for."""
    title: str
    has_material: bool
    """Whether the template has material."""
    version: int
    created_at: datetime
    shared_at: datetime | None
    grade: float | None
    reviews: int


@dataclass(frozen=True, kw_only=True)
class TemplatesQuery(UnitPageQuery):
    kind: KindWord | None = None
    """Only templates for this kind of activity."""
    shared: QueryBool | None = None
    """Whether the template is shared with all units."""


@dataclass(frozen=True, kw_only=True)
class TemplateQuery:
    version: Annotated[int | None, QueryInt(1, MAX_VERSIONS)] = None
    """The version to read. The default is the latest."""


@dataclass(frozen=True, kw_only=True)
class ReviewRequest:
    unit: UnitCode
    version: Annotated[int | None, StrictInt(1, MAX_VERSIONS)] = None
    grade: Annotated[int, StrictInt(1, 5)]
    text: Annotated[str | None, ImpersonalText(max_length=2000)] = None
    tried_on: Annotated[date, IsoDate(FIRST_DAY)]


@dataclass(frozen=True, kw_only=True)
class ReviewResponse(ReviewRequest):
    template_id: UUID
    reviewed_at: datetime
