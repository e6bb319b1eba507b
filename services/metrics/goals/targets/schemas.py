"""Requests and responses about targets."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError, fields
from marshmallow.validate import Length

from infra.core.ids import new_id
from infra.domain.revisions import Revised
from infra.programme.counters import Kind
from infra.validation.fields import ChoiceField, NewId, QueryBool, QueryInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.metrics.goals.programme import GOALS
from services.metrics.goals.schemas import FIRST_YEAR, LAST_YEAR, Number, UnitResponse
from services.metrics.goals.targets.models import ORIGINS

BREAKDOWN_KEYS = ("members", "population", "even")
CHANGED_THINGS = ("target", "local_target", "baseline")
CHANGE_REASONS = ("set", "broken_down", "withdrawn")
MAX_AMOUNT = 2**53
MAX_PARTS = 500


def _check_amount(value: object) -> None:
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise ValidationError("Not a number.")
    if not 0 <= value <= MAX_AMOUNT:
        raise ValidationError(f"Out of range. Use a number from 0 to {MAX_AMOUNT}.")


AMOUNT_SHAPE = {"type": "number", "minimum": 0, "maximum": MAX_AMOUNT}
Amount = Annotated[float, fields.Raw(validate=_check_amount, metadata=AMOUNT_SHAPE)]


@dataclass(frozen=True, kw_only=True)
class TargetRequest(Revised):
    """A target to set."""

    target: Amount
    """A whole number, or a share from 0 to 1 if the goal is a share."""
    local: bool = False
    """Whether the unit chooses this target for itself."""
    force: bool = False
    """Allow the target even if the child units' targets then add up to more than their parent's."""


@dataclass(frozen=True, kw_only=True)
class WithdrawalQuery(Revised):
    local: QueryBool = False
    """Withdraw the target that the unit set for itself."""


@dataclass(frozen=True, kw_only=True)
class PartRequest:
    unit: UnitCode
    target: Amount


@dataclass(frozen=True, kw_only=True)
class BreakDownRequest:
    """A request to divide a unit's target among its child units, in proportion to `by`.

    Units in `fixed` get the amounts given there, and the others share the remainder.
    """

    by: Annotated[str, ChoiceField(*BREAKDOWN_KEYS)]
    fixed: Annotated[list[PartRequest], Length(max=MAX_PARTS)] = field(default_factory=list)
    preview: bool = False


@dataclass(frozen=True, kw_only=True)
class PartChange:
    """A child unit's new target, or null for none.

    It is refused if the stored target is neither this nor `earlier`, which the caller has read.
    """

    unit: UnitCode
    target: Amount | None
    earlier: Amount | None = UNSET


@dataclass(frozen=True, kw_only=True)
class PartsRequest:
    """New targets for some child units. A unit that is left out keeps its target.

    `force` allows targets that add up to more than the unit's own.
    """

    parts: Annotated[list[PartChange], Length(max=MAX_PARTS)]
    id: NewId = field(default_factory=new_id)
    """An id of your choice, with which the change can be undone."""
    force: bool = False


@dataclass(frozen=True, kw_only=True)
class ChangesQuery(UnitPageQuery):
    """Filters for a unit's history of targets. `children` includes its child units' changes."""

    year: Annotated[int | None, QueryInt(FIRST_YEAR, LAST_YEAR)] = None
    goal: Annotated[str | None, ChoiceField(*GOALS)] = None
    children: QueryBool = False


@dataclass(frozen=True, kw_only=True)
class BaselineRequest:
    value: Amount
    source: str


@dataclass(frozen=True, kw_only=True)
class GoalSettings:
    target: Amount | None = UNSET
    local_target: Amount | None = UNSET
    baseline: BaselineRequest | None = UNSET


@dataclass(frozen=True, kw_only=True)
class GoalChange(GoalSettings):
    """New values for one goal. Null withdraws a value, and a field that is left out keeps it."""

    key: Annotated[str, ChoiceField(*GOALS)]
    earlier: GoalSettings | None = None
    """The values as the caller read them. One that has changed since then is not replaced."""


@dataclass(frozen=True, kw_only=True)
class ChangedGoals:
    """The keys of the changed goals. Values are omitted, as reading them needs `metrics:read`."""

    keys: list[str]


@dataclass(frozen=True, kw_only=True)
class TargetsChange:
    goals: Annotated[list[GoalChange], Length(max=len(GOALS))]
    id: NewId = field(default_factory=new_id)
    """An id of your choice, with which the change can be undone."""
    force: bool = False
    """Allow targets even if the child units' targets then add up to more than their parent's."""


@dataclass(frozen=True, kw_only=True)
class TargetUndoRequest:
    id: UUID
    """The `id` that was sent with the change."""


@dataclass(frozen=True, kw_only=True)
class NewerSetting(UnitResponse):
    goal: str


@dataclass(frozen=True, kw_only=True)
class TargetUndoResponse:
    kept: list[NewerSetting]
    """The targets and baselines that have been changed again, and were therefore not put back."""


@dataclass(frozen=True, kw_only=True)
class TargetResponse:
    key: str
    year: int
    unit: UnitCode
    target: Number
    """The target that applies now, if any."""
    local: bool
    """Whether the unit chose this target for itself, rather than being assigned it from above."""
    revision: str
    """Send this with a change, to have it refused if the target has changed meanwhile."""


@dataclass(frozen=True, kw_only=True)
class PartResponse(UnitResponse):
    """A child unit's part of its parent's target. Closed units without a part are not listed."""

    open: bool
    members: int
    population: int | None
    target: Number
    carried_from: int | None
    """The earlier year for which `target` was set, if it has carried over."""
    local_target: Number
    local_carried_from: int | None
    """The earlier year for which `local_target` was set, if it has carried over."""


@dataclass(frozen=True, kw_only=True)
class BreakDownResponse:
    """A unit's target and its child units' targets. `remainder` is the target minus their sum."""

    key: str
    year: int
    unit: UnitCode
    target: Number
    carried_from: int | None
    """The earlier year for which `target` was set, if it has carried over."""
    remainder: Number
    children: list[PartResponse]


@dataclass(frozen=True, kw_only=True)
class ChangeResponse(UnitResponse):
    """A changed target or baseline. `changed_by` is `officer:<unit>:<session>` or a client."""

    number: int
    goal: str
    what: Annotated[str, ChoiceField(*CHANGED_THINGS)]
    how: Annotated[str, ChoiceField(*CHANGE_REASONS)]
    previous: Number
    value: Number
    source: str | None
    changed_by: str
    changed_at: datetime


@dataclass(frozen=True, kw_only=True)
class HistoryResponse:
    items: list[ChangeResponse]
    next: str | None


@dataclass(frozen=True, kw_only=True)
class ListedTarget:
    """A goal's targets and baseline."""

    key: str
    kind: Annotated[str, ChoiceField(*(kind.value for kind in Kind))]
    """`flow` and `ceiling` are yearly sums, `stock` is a running total, and the rest are ratios."""
    target: Number
    """The target that applies, if any."""
    target_from: Annotated[str | None, ChoiceField(*ORIGINS)]
    """`set` or `carried_over` if the target was assigned, or else the basis of its default."""
    carried_from: int | None
    """The earlier year for which `target` was set, if it has carried over."""
    revision: str
    """The assigned target's revision. There is one even if no target is assigned."""
    local_target: Number
    """The target that the unit has set for itself."""
    local_carried_from: int | None
    """The earlier year for which `local_target` was set, if it has carried over."""
    local_revision: str
    """The revision to send with a change that has `local`."""
    baseline: Number
    """The goal's value before the programme began."""
    baseline_source: str | None
    """Where the baseline comes from."""
    divisible: bool
    """Whether the target can be divided among child units."""
    broken_down: Number
    """The part of the target that is assigned to child units."""
    parts_carried_from: int | None
    """The latest earlier year from which a child unit's target has carried over, if any has."""
    remainder: Number
    """`target` minus `broken_down`."""


@dataclass(frozen=True, kw_only=True)
class RegisterResponse:
    """How complete the member register of a unit and its open sub-units is today."""

    members: int
    """The number of members."""
    branches: int
    """The number of open branches."""
    branches_without_members: int
    """The number of open branches that have no members."""


@dataclass(frozen=True, kw_only=True)
class TargetsStatus:
    has_targets: bool
    """Whether somebody has set a target. The programme's defaults and local targets don't count."""


@dataclass(frozen=True, kw_only=True)
class TargetsResponse:
    unit: UnitCode
    year: int
    register: RegisterResponse
    """How complete the register of members is."""
    child_units: int
    """The number of open units one level down."""
    items: list[ListedTarget]
    """One item for each of the unit's goals."""
    next: str | None
    """Always null, because all goals fit on one page."""
