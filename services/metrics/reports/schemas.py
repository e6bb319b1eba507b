"""Requests and responses about annual reports."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.programme.counters import Chapter, Kind
from infra.programme.texts import Texts
from infra.validation.fields import ChoiceField, QueryInt, UnitCode
from services.metrics.goals.pace import STATUSES
from services.metrics.goals.schemas import (
    FIRST_YEAR,
    LAST_YEAR,
    CountsByName,
    GoalsQuery,
    Number,
    TargetOrigin,
    UnitResponse,
)
from services.metrics.trends.schemas import WaveResponse

NOT_REPORTED = "not_reported"


@dataclass(frozen=True, kw_only=True)
class AnnualReportQuery(GoalsQuery):
    first_year: Annotated[int | None, QueryInt(FIRST_YEAR, LAST_YEAR)] = None
    """The first year of a report that covers several years. It defaults to `year`."""


@dataclass(frozen=True, kw_only=True)
class AnnualReportGoal:
    """A goal's result in an annual report, with its name and definition.

    `part_names` has the display names of the categories in `split`. For a survey goal, `wave` is
    the latest survey's result. `parts_exceed_target` is true if the child units' targets add up to
    more than `target`. `carried_from` is the earlier year for which the target was set, if any.
    `target_from`, `yes_or_no`, `lapsed` and `provisional` are as on the goal board.
    """

    key: str
    year: int
    name: Texts
    meaning: Texts
    counts: str
    main: bool
    chapter: Chapter
    kind: Annotated[str, ChoiceField(*(kind.value for kind in Kind))]
    value: Number
    yes_or_no: bool = False
    target: Number
    target_from: TargetOrigin = None
    carried_from: int | None = None
    local_target: Number
    local_carried_from: int | None = None
    baseline: Number
    status: Annotated[str, ChoiceField(*STATUSES, NOT_REPORTED)]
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

    level: Annotated[str, ChoiceField("party", "district", "branch")]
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
class AnnualReport(UnitResponse):
    """The annual report of a unit. A figure that nobody reported is null, not zero.

    `has_data` is false if nothing was recorded in the year. `lagging` is true if events may have
    been waiting to be counted. The tree of units is shown as it was on the day `as_of`.

    `has_panel` is true if the programme has any goal that is measured by the member survey.
    `key_figures` lists the goals that the report shows by year, by month and by unit.

    If the report covers several years, `earlier_goals` has the goals of the years before `year`.
    """

    year: int
    first_year: int
    as_of: date
    made_on: date
    """The day on which the figures were read. Later corrections can change them."""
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


@dataclass(frozen=True, kw_only=True)
class YearsResponse:
    first: int
