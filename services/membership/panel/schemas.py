from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.core.ids import new_id
from infra.validation.fields import NewId, StrictInt, Text

MAX_DRAW_SIZE = 10_000
"""The maximum size of one random sample.

The limit keeps sampling from blocking other requests for long.
"""

MAX_SAMPLE = 10_000_000


Grade = Annotated[int, StrictInt(1, 5)]
"""A grade from 1 (not at all) to 5 (very much)."""


@dataclass(frozen=True, kw_only=True)
class WaveRequest:
    """A new round of the member survey. `sample` is the maximum number of invitations, if any."""

    id: NewId = field(default_factory=new_id)
    name: str
    opens_on: date
    closes_on: date
    sample: Annotated[int | None, StrictInt(1, MAX_SAMPLE)] = None


@dataclass(frozen=True, kw_only=True)
class WaveResponse(WaveRequest):
    closed_on: date | None
    invited: int
    answered: int


@dataclass(frozen=True, kw_only=True)
class InvitationsRequest:
    """A request to invite a random sample.

    `seed` identifies the request, so repeating it invites nobody else. It does not affect the draw.
    """

    seed: int
    size: Annotated[int, StrictInt(1, MAX_DRAW_SIZE)]


@dataclass(frozen=True, kw_only=True)
class InvitationsResponse(InvitationsRequest):
    """The result of inviting a sample. `invited` is below `size` if too few can be mailed."""

    id: UUID
    wave_id: UUID
    invited: int


@dataclass(frozen=True, kw_only=True)
class PanelLinkRequest:
    token: Annotated[str, Text(max_length=100)]


@dataclass(frozen=True, kw_only=True)
class PanelLink:
    is_usable: bool
    """False if the link has been used, or its wave is not open. The answer does not say which."""


@dataclass(frozen=True, kw_only=True)
class PanelRequest:
    """An anonymous answer to the member survey, authorised by the token from an invitation."""

    token: Annotated[str, Text(max_length=100)]
    participated: bool
    rewarding: Grade | None = None
    voice_matters: Grade
    influence_local: Grade
    influence_regional: Grade
    influence_national: Grade

    def __post_init__(self) -> None:
        if self.rewarding is not None and not self.participated:
            raise ValidationError("Only members who took part answer this question.", "rewarding")


@dataclass(frozen=True, kw_only=True)
class PanelTaken:
    taken: bool
