"""Requests and responses about annual reports, both drafts and frozen reports."""

from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Any
from uuid import UUID

import orjson
from marshmallow import fields

from infra.domain.programme.counters import Chapter, Kind
from infra.domain.programme.texts import Texts
from infra.domain.tree import ROOT
from infra.ids import new_id
from infra.validation.fields import Count, NewId, QueryCount, UnitCode, Word
from infra.validation.query_strings import Paging
from infra.validation.schema import schema_of
from services.metrics.goals.pace import STATUSES
from services.metrics.goals.schemas import (
    FIRST_YEAR,
    LAST_YEAR,
    CountsByName,
    GoalsQuery,
    Number,
    UnitResponse,
)
from services.metrics.reports.lessons import Lessons
from services.metrics.trends.schemas import WaveResponse

NOT_REPORTED = "not_reported"


@dataclass(frozen=True, kw_only=True)
class FrozenReportRequest:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode = ROOT
    year: Annotated[int, Count(FIRST_YEAR, LAST_YEAR)]
    first_year: Annotated[int | None, Count(FIRST_YEAR, LAST_YEAR)] = None
    """The first year of a report that covers several years. It defaults to `year`."""
    lessons: Lessons | None = None
    """Statistics that the caller supplies for the report, such as how many new members stay."""


@dataclass(frozen=True, kw_only=True)
class AnnualReportQuery(GoalsQuery):
    first_year: Annotated[int | None, QueryCount(FIRST_YEAR, LAST_YEAR)] = None
    """The first year of a report that covers several years. It defaults to `year`."""


@dataclass(frozen=True, kw_only=True)
class FrozenReportsQuery(Paging):
    unit: UnitCode = ROOT


@dataclass(frozen=True, kw_only=True)
class AnnualReportGoal:
    """A goal's result in an annual report, with a copy of its definition, which may change later.

    `part_names` has the display names of the categories in `split`. For a survey goal, `wave` is
    the latest survey's result. `parts_exceed_target` is true if the child units' targets add up to
    more than `target`. `carried_from` is the earlier year for which the target was set, if any.
    `lapsed` and `provisional` are as on the goal board.
    """

    key: str
    year: int
    name: Texts
    meaning: Texts
    counts: str
    main: bool
    chapter: Chapter
    kind: Annotated[str, Word(*(kind.value for kind in Kind))]
    value: Number
    target: Number
    carried_from: int | None = None
    local_target: Number
    local_carried_from: int | None = None
    baseline: Number
    status: Annotated[str, Word(*STATUSES, NOT_REPORTED)]
    split: CountsByName
    part_names: dict[str, Texts]
    wave: WaveResponse | None
    parts_exceed_target: bool = False
    lapsed: int = 0
    provisional: bool = False


@dataclass(frozen=True, kw_only=True)
class KeyFigures:
    """The values of an annual report's main goals and member count. Null means not reported."""

    values: dict[str, Number]


@dataclass(frozen=True, kw_only=True)
class AnnualReportPeriod(KeyFigures):
    """An annual report's key figures for one month or year, which ends on `last_day`."""

    last_day: date


@dataclass(frozen=True, kw_only=True)
class AnnualReportUnit(KeyFigures):
    unit: UnitCode
    name: str


@dataclass(frozen=True, kw_only=True)
class AnnualReportCoverage:
    """How many branches a unit has, and how many reported conversations, activities or courses."""

    branches: int
    anything: int
    conversations: int
    activities: int
    courses: int


@dataclass(frozen=True, kw_only=True)
class CommitmentLevel:
    """For one duty in the programme: how many units of a level have it, and have fulfilled it."""

    level: Annotated[str, Word("party", "district", "branch")]
    units: int
    fulfilled: int


@dataclass(frozen=True, kw_only=True)
class AnnualReportCommitment:
    key: str
    undertaking: Texts
    levels: list[CommitmentLevel]


@dataclass(frozen=True, kw_only=True)
class AnnualReportMove(UnitResponse):
    """A unit that moved to another parent during the year, with the names of both parents."""

    moved_on: date
    old_parent: str
    new_parent: str


@dataclass(frozen=True, kw_only=True)
class FrozenBy:
    """The roles of the person who saved a final annual report, and the name of their unit.

    `roles` is empty if an external system saved the report. The person is not named, because a
    saved report never changes, so the name could not be erased later.
    """

    roles: list[str]
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class AnnualReport(UnitResponse):
    """The annual report of a unit. A figure that nobody reported is null, not zero.

    `has_data` is false if nothing was recorded in the year. `lagging` is true if events may have
    been waiting to be counted. The tree of units is shown as it was on the day `as_of`.

    `has_panel` is true if the programme has any goal that is measured by the member survey.
    `key_figures` lists the goals that the report shows by year, by month and by unit.

    If the report covers several years, `earlier_goals` has the goals of the years before `year`.
    Only a saved ("frozen") report can have `lessons` and `frozen_by`.
    """

    year: int
    first_year: int
    as_of: date
    has_data: bool
    has_panel: bool
    lagging: bool
    coverage: AnnualReportCoverage
    moves: list[AnnualReportMove]
    goals: list[AnnualReportGoal]
    earlier_goals: list[AnnualReportGoal]
    figures: dict[str, Number]
    key_figures: list[str]
    years: list[AnnualReportPeriod]
    months: list[AnnualReportPeriod]
    units: list[AnnualReportUnit]
    commitments: list[AnnualReportCommitment]
    lessons: Lessons | None = None
    frozen_by: FrozenBy | None = None


class StoredContent(fields.Nested):
    """Outputs the stored JSON byte for byte, so that it still matches the checksum."""

    def __init__(self) -> None:
        super().__init__(schema_of(AnnualReport))

    def serialize(self, attr: str, obj: Any, accessor: Any = None, **kwargs: Any) -> Any:
        return orjson.Fragment(getattr(obj, attr))


@dataclass(frozen=True, kw_only=True)
class FrozenReportSummary:
    id: UUID
    unit: UnitCode
    year: int
    first_year: int
    as_of: date
    frozen_at: datetime


@dataclass(frozen=True, kw_only=True)
class FrozenReportResponse(FrozenReportSummary):
    """A frozen report. `checksum` is the SHA-256 of `content` as compact JSON with sorted keys."""

    checksum: str
    content: Annotated[str, StoredContent()]


@dataclass(frozen=True, kw_only=True)
class YearsResponse:
    first: int
