from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.membership.events import MembershipFact


@dataclass(frozen=True, kw_only=True)
class MentorshipStarted(MembershipFact, subject="mentorship/{mentorship_id}"):
    """A member got a mentor."""

    mentorship_id: UUID
    unit: UnitCode
    started_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipEnded(MembershipFact, subject="mentorship/{mentorship_id}"):
    """A mentorship ended."""

    mentorship_id: UUID
    unit: UnitCode
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class MentorshipVoided(MembershipFact, subject="mentorship/{mentorship_id}"):
    """A mentorship was ended by mistake on `ended_on`, and has been reopened.

    Subscribers should undo the mentorship's start and end events. New events with the mentorship's
    current state follow.
    """

    mentorship_id: UUID
    unit: UnitCode
    started_on: date
    ended_on: date
