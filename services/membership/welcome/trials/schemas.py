from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from marshmallow.validate import Length

from infra.ids import new_id
from infra.validation.fields import Count, NewId, Text
from services.membership.welcome.trials.comparison import Difference
from services.membership.welcome.trials.models import Outcome, Status


@dataclass(frozen=True, kw_only=True)
class TrialArm:
    """One of a trial's two groups, and what its members get in addition to the ordinary welcome.

    The officer who calls them sees `instruction`, and `mail_text` is added to their welcome mail.
    """

    name: Annotated[str, Text(high=60)]
    instruction: Annotated[str | None, Text(high=500)] = None
    mail_text: Annotated[str | None, Text(high=2000)] = None


@dataclass(frozen=True, kw_only=True)
class TrialRequest:
    """Starts an A/B test of two welcomes on `size` new members, each observed for `days` days."""

    id: NewId = field(default_factory=new_id)
    name: str
    arms: Annotated[list[TrialArm], Length(2, 2)]
    outcome: Outcome
    days: Annotated[int, Count(7, 730)]
    size: Annotated[int, Count(40, 20_000)]
    hoped_points: Annotated[int, Count(1, 99)] = 5
    """The difference between the arms that would be worthwhile, in percentage points."""

    def __post_init__(self) -> None:
        if len({arm.name for arm in self.arms}) == 1:
            raise ValidationError("The arms have the same name. Rename one.", "arms")
        if len({(arm.instruction, arm.mail_text) for arm in self.arms}) == 1:
            message = "The arms are the same. Give one its own `instruction` or `mail_text`."
            raise ValidationError(message, "arms")


@dataclass(frozen=True, kw_only=True)
class Group:
    """The number of members in one arm of an A/B test of welcomes, and what happened to them.

    `counted` is the number who have not opted out, including erased members. Of these, `called`
    were phoned, `reached` answered and `with_address` have an e-mail address. `erased` is null
    while the trial runs, since it would reveal who left. `with_outcome` counts those who did what
    the trial measures, such as attending an activity, and is null unless the trial has a result.
    """

    enrolled: int
    opted_out: int
    counted: int
    called: int
    reached: int
    with_address: int
    erased: int | None
    with_outcome: int | None


@dataclass(frozen=True, kw_only=True)
class TrialResponse:
    """A trial (an A/B test of two ways to welcome members), with each arm's counts in `groups`.

    `ends_on` is null while it still enrols members. `difference` compares the arms, and needs a
    finished trial with at least five people in each arm.
    """

    id: UUID
    name: str
    arms: list[TrialArm]
    outcome: Outcome
    days: int
    size: int
    hoped_points: int
    enrolled: int
    status: Status
    started_on: date
    ends_on: date | None
    groups: list[Group]
    difference: Difference | None


@dataclass(frozen=True, kw_only=True)
class JoiningRate:
    """How many members joined in the last `days` days and were eligible for a welcome A/B test."""

    joiners: int
    days: int


@dataclass(frozen=True, kw_only=True)
class OwnTrial:
    """A running A/B test of welcomes, as a member in it sees it. `arm` names their variant."""

    name: str
    arm: str
    outcome: Outcome
    enrolled_on: date
    last_day: date
    opted_out: bool
