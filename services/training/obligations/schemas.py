from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.organisation.departures import JoinedData
from infra.organisation.tree import ROOT
from infra.validation.fields import Count, Id, Text, UnitCode, Word
from infra.validation.query_strings import Paging, UnitQuery
from services.training.courses.models import OBLIGATION_KINDS
from services.training.obligations.deadlines import INTRODUCTION
from services.training.obligations.events import STATUSES


@dataclass(frozen=True, kw_only=True)
class ObligationResponse:
    """An obligation to offer a member training. `id` equals `obligation_id`.

    If a completed course met the obligation, `completed_in` is the unit that held the course.
    """

    id: UUID
    obligation_id: Annotated[UUID, Id(attribute="id", dump_only=True)]
    member_id: UUID
    unit: UnitCode
    kind: Annotated[str, Word(*OBLIGATION_KINDS)]
    opened_on: date
    due_on: date | None
    offered_on: date | None
    completed_on: date | None
    on_time: bool | None
    status: Annotated[str, Word(*STATUSES)]
    version: Annotated[int, Count(1)]
    completed_in: UnitCode | None


@dataclass(frozen=True, kw_only=True)
class SummaryQuery(UnitQuery):
    kind: Annotated[str | None, Word(*OBLIGATION_KINDS)] = None


@dataclass(frozen=True, kw_only=True)
class ObligationsExportQuery(SummaryQuery):
    """`stage` is `owed` until the offer, and `offered` until the member has taken part or left."""

    stage: Annotated[str | None, Word("owed", "offered")] = None
    status: Annotated[str | None, Word(*STATUSES)] = None


@dataclass(frozen=True, kw_only=True)
class ObligationsQuery(ObligationsExportQuery, Paging):
    pass


@dataclass(frozen=True, kw_only=True)
class SummaryResponse:
    """Obligation counts by status for a unit and its descendants.

    `on_time_share` is `met` divided by the sum of `met`, `met_late` and `overdue`. It is null if
    that sum is 0. Of those who were offered, `took_part` have completed a course, and `offered` are
    still members but have not.
    """

    unit: UnitCode
    open: int
    due_in_30_days: int
    overdue: int
    met: int
    met_late: int
    cancelled: int
    offered: int
    took_part: int
    on_time_share: float | None


@dataclass(frozen=True, kw_only=True)
class OpeningRequest:
    """A request to require a digital introduction for existing members.

    `most` is the maximum number of members to include. Null means no limit.
    """

    unit: UnitCode = ROOT
    kind: Annotated[str, Word(INTRODUCTION)]
    joined_before: date
    most: Annotated[int | None, Count(1)] = None


@dataclass(frozen=True, kw_only=True)
class OpeningResponse:
    opened: int


@dataclass(frozen=True, kw_only=True)
class JoinedSourceData(JoinedData):
    source: Annotated[str, Text(1, 40)]
