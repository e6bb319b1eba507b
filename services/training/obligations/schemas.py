from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.organisation.tree import ROOT
from infra.validation.fields import Code, Count, Day, Flag, Id, Word
from infra.validation.query_strings import Paging, UnitQuery
from services.training.courses.models import OBLIGATION_KINDS
from services.training.obligations.deadlines import INTRODUCTION
from services.training.obligations.events import STATUSES


@dataclass(frozen=True, kw_only=True)
class ObligationResponse:
    """An obligation to offer a member training. `id` equals `obligation_id`.

    If a completed course met the obligation, `completed_in` is the unit that held the course.
    """

    id: Annotated[UUID, Id()]
    obligation_id: Annotated[UUID, Id(attribute="id", dump_only=True)]
    member_id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    kind: Annotated[str, Word(*OBLIGATION_KINDS)]
    opened_on: Annotated[date, Day()]
    due_on: Annotated[date | None, Day(allow_none=True)]
    offered_on: Annotated[date | None, Day(allow_none=True)]
    on_time: Annotated[bool | None, Flag(allow_none=True)]
    status: Annotated[str, Word(*STATUSES)]
    version: Annotated[int, Count(1)]
    completed_in: Annotated[str | None, Code(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class SummaryQuery(UnitQuery):
    kind: Annotated[str | None, Word(*OBLIGATION_KINDS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ObligationsExportQuery(SummaryQuery):
    status: Annotated[str | None, Word(*STATUSES, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ObligationsQuery(ObligationsExportQuery, Paging):
    pass


@dataclass(frozen=True, kw_only=True)
class SummaryResponse:
    """Obligation counts by status for a unit and its descendants.

    `on_time_share` is `met` divided by the sum of `met`, `met_late` and `overdue`. It is null if
    that sum is 0.
    """

    unit: Annotated[str, Code()]
    open: Annotated[int, Count()]
    due_in_30_days: Annotated[int, Count()]
    overdue: Annotated[int, Count()]
    met: Annotated[int, Count()]
    met_late: Annotated[int, Count()]
    cancelled: Annotated[int, Count()]
    on_time_share: Annotated[float | None, fields.Float(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class MemberRequest:
    member_id: Annotated[UUID, Id(required=True)]


@dataclass(frozen=True, kw_only=True)
class OpeningRequest:
    """A request to require a digital introduction for existing members.

    `most` is the maximum number of members to include. Null means no limit.
    """

    unit: Annotated[str, Code(load_default=ROOT)]
    kind: Annotated[str, Word(INTRODUCTION, required=True)]
    joined_before: Annotated[date, Day(required=True)]
    most: Annotated[int | None, Count(1, load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class OpeningResponse:
    opened: Annotated[int, Count()]
