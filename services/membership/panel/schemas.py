from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError

from infra.validation.fields import Count, Day, Flag, Id, NewId, Text
from infra.validation.schema import ListOf

MAX_DRAW_SIZE = 10_000
"""The maximum size of one random sample.

The limit keeps sampling from blocking other requests for long.
"""

MAX_SAMPLE = 10_000_000


class Grade(Count):
    """A grade from 1 (not at all) to 5 (very much)."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(1, 5, **kwargs)


@dataclass(frozen=True, kw_only=True)
class WaveRequest:
    """A new panel wave. `sample` limits the number of invitations, and null means no limit."""

    id: Annotated[UUID, NewId()]
    name: Annotated[str, Text(required=True)]
    opens_on: Annotated[date, Day(required=True)]
    closes_on: Annotated[date, Day(required=True)]
    sample: Annotated[int | None, Count(1, MAX_SAMPLE, load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class WaveResponse(WaveRequest):
    closed_on: Annotated[date | None, Day(allow_none=True)]
    invited: Annotated[int, Count()]
    answered: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class InvitationsRequest:
    """A request to invite a random sample. The same seed selects the same members."""

    seed: Annotated[int, Count(required=True)]
    size: Annotated[int, Count(1, MAX_DRAW_SIZE, required=True)]


@dataclass(frozen=True, kw_only=True)
class InvitedResponse:
    member_id: Annotated[UUID, Id()]
    token: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class InvitationsResponse(InvitationsRequest):
    """The invited sample. Only the first response includes the invitation tokens."""

    wave_id: Annotated[UUID, Id()]
    invited: Annotated[int, Count()]
    invitations: Annotated[list[InvitedResponse], ListOf(InvitedResponse)]


@dataclass(frozen=True, kw_only=True)
class CloseRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class PanelRequest:
    """An anonymous panel answer, authorised by its invitation token."""

    token: Annotated[str, Text(high=100, required=True)]
    participated: Annotated[bool, Flag(required=True)]
    rewarding: Annotated[int | None, Grade(load_default=None, allow_none=True)]
    voice_matters: Annotated[int, Grade(required=True)]
    influence_local: Annotated[int, Grade(required=True)]
    influence_regional: Annotated[int, Grade(required=True)]
    influence_national: Annotated[int, Grade(required=True)]

    def __post_init__(self) -> None:
        if self.rewarding is not None and not self.participated:
            raise ValidationError("Only members who took part answer this question.", "rewarding")


@dataclass(frozen=True, kw_only=True)
class PanelTaken:
    taken: Annotated[bool, Flag()]
