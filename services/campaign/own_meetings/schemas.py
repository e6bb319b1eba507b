from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Count, Text, Word
from services.campaign.activities.events import MODES
from services.campaign.activities.schemas import Organiser
from services.campaign.activities.signup_schemas import SIGNUP_STATUSES


@dataclass(frozen=True, kw_only=True)
class OwnSignupRequest:
    """`remote` is for hybrid activities only."""

    activity_id: UUID
    remote: bool | None = None


@dataclass(frozen=True, kw_only=True)
class OwnSignup:
    id: UUID
    remote: bool
    status: Annotated[str, Word(*SIGNUP_STATUSES)]


@dataclass(frozen=True, kw_only=True)
class OwnMeeting:
    """An upcoming activity, as a member sees it.

    `organiser` is null for the member's own unit. `link` is given only to a member with a seat.
    `free_seats` is null without a limit. `waiting_position` is the member's, counted from 1.
    """

    id: UUID
    title: str
    description: Annotated[str | None, Text(high=5000)]
    mode: Annotated[str, Word(*MODES)]
    place: str | None
    link: Annotated[str | None, Text(high=500)]
    starts_at: datetime
    ends_at: datetime
    all_day: bool
    is_cancelled: bool
    organiser: Organiser | None
    free_seats: Annotated[int | None, Count(0)]
    signup: OwnSignup | None
    waiting_position: Annotated[int | None, Count(1)]
