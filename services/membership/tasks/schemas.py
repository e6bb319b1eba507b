from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, fields, missing

from infra.validation.fields import (
    Code,
    Count,
    Day,
    Flag,
    Id,
    Moment,
    NewId,
    QueryCount,
    Text,
    Word,
)
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, nested, provided_fields
from infra.validation.text_fields import Label
from services.membership.assignments.events import SPHERES
from services.membership.fields import CONSENT_PERIOD, text_list
from services.membership.vocabulary.filters import InterestQuery
from services.membership.vocabulary.schemas import VocabularyText


@dataclass(frozen=True, kw_only=True)
class TaskRequest:
    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    title: Annotated[str, Label(required=True)]
    interests: Annotated[list[str], text_list()]


@dataclass(frozen=True, kw_only=True)
class OpenTasksQuery(UnitPageQuery, InterestQuery):
    """Filters for unassigned tasks.

    With `competence`, `member_ids` lists members who have that competence, regardless of their
    interests.
    """

    competence: Annotated[str | None, VocabularyText(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class TaskPatch:
    """A partial update. Omitted fields are left unchanged."""

    title: Annotated[str, Label()] = UNSET
    interests: Annotated[list[str], text_list(load_default=missing)] = UNSET

    def __post_init__(self) -> None:
        if not provided_fields(self):
            raise ValidationError("Send at least one field.")


@dataclass(frozen=True, kw_only=True)
class WithdrawTaskRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class OpenTaskResponse:
    """An unassigned task.

    `member_ids` lists suitable members. `truncated` is true if there are more.
    """

    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    title: Annotated[str, Text()]
    interests: Annotated[list[str], fields.List(Text())]
    member_ids: Annotated[list[UUID], fields.List(Id())]
    truncated: Annotated[bool, Flag()]


@dataclass(frozen=True, kw_only=True)
class WillingnessRequest:
    """Whether a member is willing to be considered for tasks and for elected posts."""

    tasks: Annotated[bool, Flag(required=True)]
    posts: Annotated[bool, Flag(required=True)]
    consent_at: Annotated[datetime, Moment(required=True, validate=CONSENT_PERIOD)]


@dataclass(frozen=True, kw_only=True)
class WillingnessResponse(WillingnessRequest):
    member_id: Annotated[UUID, Id()]


@dataclass(frozen=True, kw_only=True)
class NominationsQuery(UnitPageQuery):
    """Selects the mandates that end within `months` months."""

    months: Annotated[int, QueryCount(0, 120, load_default=12)]


@dataclass(frozen=True, kw_only=True)
class Mandate:
    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    title: Annotated[str, Text()]
    sphere: Annotated[str, Word(*SPHERES)]
    member_id: Annotated[UUID, Id()]
    mandate_until: Annotated[date, Day()]


@dataclass(frozen=True, kw_only=True)
class Candidates:
    """The candidates who have one competence.

    `members` is their total number. `member_ids` lists up to 50 of them.
    """

    competence: Annotated[str, Text()]
    members: Annotated[int, Count()]
    member_ids: Annotated[list[UUID], fields.List(Id())]


@dataclass(frozen=True, kw_only=True)
class Holders:
    """The number of elected officials, with demographic statistics.

    `young`, `union` and `women` are fractions of those officials. `women` considers only officials
    who stated their gender. The fractions are null below district level, or if the group is too
    small to publish.
    """

    members: Annotated[int, Count()]
    young: Annotated[float | None, fields.Float(allow_none=True)]
    union: Annotated[float | None, fields.Float(allow_none=True)]
    women: Annotated[float | None, fields.Float(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class NominationsResponse:
    """A page of mandates. Every page includes the same `candidates` and `holders`."""

    items: Annotated[list[Mandate], fields.List(nested(Mandate))]
    next: Annotated[str | None, Text(allow_none=True)]
    candidates: Annotated[list[Candidates], fields.List(nested(Candidates))]
    holders: Annotated[Holders, nested(Holders)]
