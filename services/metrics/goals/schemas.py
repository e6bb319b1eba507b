"""Requests and responses about goals."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any

from marshmallow import fields

from infra.programme.counters import Chapter, Kind
from infra.programme.texts import Texts
from infra.programme.tree import ROOT
from infra.validation.fields import ChoiceField, IsoDate, QueryInt, UnitCode
from services.metrics.goals.pace import STATUSES
from services.metrics.goals.programme import GOALS
from services.metrics.goals.targets.models import LOCAL_ORIGIN, ORIGINS

FIRST_YEAR = 2000
LAST_YEAR = 2100


class Figure(fields.Float):
    """A number field that serialises whole numbers without a decimal point."""

    def _serialize(self, value: float | None, attr: str | None, obj: Any, **kwargs: Any) -> Any:
        return value


Number = Annotated[float | None, Figure()]
Status = Annotated[str, ChoiceField(*STATUSES)]
TargetOrigin = Annotated[str | None, ChoiceField(*ORIGINS, LOCAL_ORIGIN)]
CountsByName = Annotated[dict[str, int], fields.Dict(fields.String(), fields.Integer())]


@dataclass(frozen=True, kw_only=True)
class GoalsQuery:
    unit: UnitCode = ROOT
    """The unit's code. Its figures include the units below it."""
    year: Annotated[int | None, QueryInt(FIRST_YEAR, LAST_YEAR)] = None
    """The calendar year. It defaults to the current one."""


@dataclass(frozen=True, kw_only=True)
class ScoreboardQuery(GoalsQuery):
    as_of: Annotated[date | None, IsoDate(date(FIRST_YEAR, 1, 1))] = None
    """Count only what happened up to this day. The day's year is the year that is reported."""


@dataclass(frozen=True, kw_only=True)
class BreakdownQuery(ScoreboardQuery):
    level: Annotated[str | None, ChoiceField("district", "branch", "association", "club")] = None
    """List all units of this kind below the unit, in place of its children."""


@dataclass(frozen=True, kw_only=True)
class GoalResponse:
    key: Annotated[str, ChoiceField(*GOALS)]
    counts: str
    """The name of what the goal counts, such as `conversations` or `conversations.workplace`."""
    main: bool
    """Whether it is one of the programme's main goals."""
    chapter: Chapter
    """The heading under which the goal board and the annual report show the goal."""
    kind: Annotated[str, ChoiceField(*(kind.value for kind in Kind))]
    """`flow`: a yearly sum to reach. `ceiling`: a yearly sum not to exceed.

    `stock` is a running total, such as the number of members. The other kinds are ratios.
    """
    value: Number
    """The result so far: a count, or a share from 0 to 1. Null if a share has no data."""
    yes_or_no: bool = False
    """Whether 1 means yes and 0 means no, as for a branch's own officer or attendance."""
    target: Number
    """The year's target, if any, which is met when it is reached. A `ceiling` has a limit."""
    target_from: TargetOrigin
    """`set` or `carried_over` if the target was assigned, or else the basis of its default.

    It is `local` if the unit has neither, and is therefore judged by its `local_target`.
    """
    carried_from: int | None
    """The earlier year for which `target` was set, if it has carried over."""
    local_target: Number
    """The target that the unit has set for itself."""
    local_carried_from: int | None
    """The earlier year for which `local_target` was set, if it has carried over."""
    status: Status
    """How the value compares with the target and with what is expected by now.

    It is `not_started` if the goal would have a target, but the unit has no members or result yet.
    In the year's first four weeks, `too_early` replaces `behind`. A count of zero is also
    `too_early` while nothing is due. A survey goal is `not_measured` in a year without a wave,
    and so is any goal in a year before the party began to use Samtal. If
    chance can explain its distance from the target, it is `no_clear_change` (the target is the
    baseline) or `too_close` (any other target). From the day on which a unit closes, all its
    goals are `closed`. Nobody is `behind` on the conference before it has been held.
    """
    expected: Number
    """How much of the target should be reached by now."""
    gap: Number
    """`expected` minus `value`."""
    rate_needed: Number
    """For a `flow` goal, the amount needed per day from tomorrow to reach the target."""
    baseline: Number
    """The goal's value before the programme began."""
    split: CountsByName
    """The goal's value by category, such as new members by how they were recruited."""
    lapsed: int = 0
    """How many lapsed members are still in a member count, or not yet in a departure count.

    They have not paid within the lapse period. `status` treats them as having left.
    """
    provisional: bool = False
    """Whether a departure count can still rise, because of fees that are not renewed."""


@dataclass(frozen=True, kw_only=True)
class UnitResponse:
    unit: UnitCode
    """The unit's code."""
    name: str
    """The unit's name."""


@dataclass(frozen=True, kw_only=True)
class Scoreboard(UnitResponse):
    """All goals and figures of one unit in one year, which the goal board shows."""

    above: list[UnitResponse]
    """The unit's ancestors, from the party downwards."""
    year: int
    as_of: date
    """The day that the figures apply to."""
    goals: list[GoalResponse]
    """The unit's goals. Those that the caller may not read are left out."""
    lapsed: int = 0
    """How many of the members have not paid their fee within the lapse period."""
    counters: dict[str, Number]
    """Figures without a target, by name. Null means suppressed or unknown."""
    counter_splits: dict[str, CountsByName]
    """Some of the figures in `counters`, each as a map from category to count."""


@dataclass(frozen=True, kw_only=True)
class ScoreboardResponse(Scoreboard):
    """A unit's goals and figures for one year, with how up to date the numbers are."""

    current: bool
    """Whether the numbers are up to date: false if counting may lag by over ten seconds."""
    behind_seconds: int | None
    """The age of the oldest event not yet counted. Null just after the service starts."""


@dataclass(frozen=True, kw_only=True)
class OneGoalResponse(GoalResponse):
    """One goal of a unit, with how up to date its numbers are."""

    unit: UnitCode
    name: str
    """The unit's name."""
    year: int
    as_of: date
    """The day that the figures apply to."""
    current: bool
    """Whether the numbers are up to date: false if counting may lag by over ten seconds."""
    behind_seconds: int | None
    """The age of the oldest event not yet counted. Null just after the service starts."""


@dataclass(frozen=True, kw_only=True)
class MemberCount(UnitResponse):
    parent: UnitCode
    """The code of the unit's parent."""
    members: int
    """The number of members at the end of the period."""


@dataclass(frozen=True, kw_only=True)
class MemberCountsResponse:
    children: list[MemberCount]


@dataclass(frozen=True, kw_only=True)
class ChildResponse(MemberCount):
    """A unit's result."""

    value: Number
    """The result so far: a count, or a share from 0 to 1."""
    yes_or_no: bool = False
    """Whether 1 means yes and 0 means no, as for a branch's own officer or attendance."""
    baseline: Number
    """The goal's value before the programme began."""
    target: Number
    """The year's target, if any."""
    target_from: TargetOrigin
    """Where `target` comes from. A `local` target is no part of the target of the unit above."""
    carried_from: int | None
    """The earlier year for which `target` was set, if it has carried over."""
    local_target: Number
    """The target that the unit has set for itself."""
    status: Status
    """How the value compares with the target and with what is expected by now."""
    lapsed: int = 0
    """How many lapsed members are still in a member count, or not yet in a departure count."""
    provisional: bool = False
    """Whether a departure count can still rise, because of fees that are not renewed."""


@dataclass(frozen=True, kw_only=True)
class RemainderResponse:
    """In a goal's breakdown by sub-unit: the unit's value and target minus the sub-units'."""

    value: Number
    """The unit's value for the goal, excluding the sub-units in the breakdown."""
    target: Number
    """The unit's target minus the sub-units' targets. Null for a ratio or without a target.

    Targets that units have set for themselves are left out.
    """


@dataclass(frozen=True, kw_only=True)
class BreakdownResponse:
    key: str
    unit: UnitCode
    year: int
    children: list[ChildResponse]
    """The result of each unit below."""
    own_part: RemainderResponse
    """The part of the unit's value and target that the units in `children` do not account for."""


@dataclass(frozen=True, kw_only=True)
class OpenCommitment:
    """A commitment (a duty that the party's programme gives a unit) that is not yet fulfilled.

    `fulfilled_by` describes the action that fulfils the commitment automatically. It is null if an
    officer must record the fulfilment.
    """

    key: str
    yearly: bool
    undertaking: Texts
    fulfilled_by: Texts | None


@dataclass(frozen=True, kw_only=True)
class OpenCommitmentsResponse:
    unit: UnitCode
    year: int
    commitments: list[OpenCommitment]
