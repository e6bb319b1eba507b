from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import validate

from infra.validation.fields import Count, Text, UnitCode, Version, Word
from services.campaign.events import CampaignFact

KIND_PATTERN = "^[a-z]+(_[a-z]+)*$"
MAX_KIND_LENGTH = 40
MODES = ("physical", "remote", "hybrid")
MAX_GUESTS = 100_000
ActivityKind = Annotated[
    str,
    Text(
        1,
        MAX_KIND_LENGTH,
        metadata={
            "description": "A word of the party's list at GET /activity-kinds, which can grow.",
            "examples": ["theme_meeting", "door_knocking", "decision_meeting"],
        },
    ),
    validate.Regexp(KIND_PATTERN),
]
Mode = Annotated[str, Word(*MODES)]
Guests = Annotated[int, Count(0, MAX_GUESTS)]


@dataclass(frozen=True, kw_only=True)
class AnnouncedFact(CampaignFact):
    activity_id: UUID
    activity_ids: list[UUID] | None = None
    """If one change affected several dates of a series, their ids. Waiting-list dates come last."""


@dataclass(frozen=True, kw_only=True)
class ActivityFact(CampaignFact):
    activity_id: UUID
    unit: UnitCode
    kind: ActivityKind
    mode: Mode
    open: bool
    held_on: date
    members: int
    guests: Guests
    version: Version


@dataclass(frozen=True, kw_only=True)
class ActivityPlanned(ActivityFact, subject="activity/{activity_id}"):
    """An activity was planned, changed, or restored after a cancellation.

    The event with the highest `version` is the current one.
    """


@dataclass(frozen=True, kw_only=True)
class ActivityHeld(ActivityFact, subject="activity/{activity_id}"):
    """An activity was held, or its attendance changed.

    The event with the highest `version` is the current one. `corrected` is true if the activity
    was already held, and left out otherwise.
    """

    corrected: bool | None = None


@dataclass(frozen=True, kw_only=True)
class ActivityReopened(ActivityFact, subject="activity/{activity_id}"):
    """An activity was marked as held by mistake, and is planned again.

    The event cancels one `activity_held` that is not `corrected`, and has its `held_on`.
    """


@dataclass(frozen=True, kw_only=True)
class ActivityCancelled(ActivityFact, AnnouncedFact, subject="activity/{activity_id}"):
    """An activity was cancelled."""


@dataclass(frozen=True, kw_only=True)
class ActivityMoved(AnnouncedFact, subject="activity/{activity_id}"):
    """An activity got another time, place, link or mode, or was restored after a cancellation."""

    version: Version


@dataclass(frozen=True, kw_only=True)
class LeaderAsked(AnnouncedFact, subject="activity/{activity_id}"):
    """A member was asked to lead an activity."""

    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class SignupFact(AnnouncedFact):
    signup_id: UUID
    member_id: UUID | None = None
    prospect_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class SignupRecorded(SignupFact, subject="activity/{activity_id}"):
    """A member or a prospect signed up, or a voided departure restored their sign-up.

    `waiting` is true if they are on the waiting list.
    """

    waiting: bool


@dataclass(frozen=True, kw_only=True)
class SeatAssigned(SignupFact, subject="activity/{activity_id}"):
    """A member or a prospect on the waiting list got a seat."""


@dataclass(frozen=True, kw_only=True)
class SeatReleased(SignupFact, subject="activity/{activity_id}"):
    """A member or a prospect lost their seat in an upcoming activity, other than by erasure.

    `seat_changes` counts the events about the activity's sign-ups, including this one.
    """

    seat_changes: int


@dataclass(frozen=True, kw_only=True)
class ActivityAttended(CampaignFact, subject="activity/{activity_id}"):
    """A member attended an activity of the unit, perhaps as a guest before joining."""

    activity_id: UUID
    member_id: UUID
    unit: UnitCode
    held_on: date


@dataclass(frozen=True, kw_only=True)
class AttendanceVoided(ActivityAttended, subject="activity/{activity_id}"):
    """A member's attendance was recorded by mistake, or twice for members who are now merged.

    The event cancels one `activity_attended` of the member, or of a member merged into them.
    """
