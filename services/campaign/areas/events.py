from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.events.schema_hints import UnitCode, between, one_of
from services.campaign.events import CampaignFact

MODES = ("visits", "tally")
END_REASONS = ("released", "expired")
Mode = Annotated[str, one_of(MODES)]
Round = Annotated[int, between(1)]
EndReason = Annotated[str, one_of(END_REASONS)]


@dataclass(frozen=True)
class AssignmentFact(CampaignFact):
    area_id: UUID
    unit: UnitCode
    assignment_id: UUID
    mode: Mode
    round: Round


@dataclass(frozen=True)
class AreaAssigned(AssignmentFact, subject="area/{area_id}"):
    """An area was assigned to a volunteer.

    The assignment expires at `until`, unless the area is released earlier.
    """

    until: datetime


@dataclass(frozen=True)
class AreaExpiring(AssignmentFact, subject="area/{area_id}"):
    """An area assignment will expire within 24 hours. Published once per assignment.

    `until` is the expiry time.
    """

    until: datetime


@dataclass(frozen=True)
class AreaReleased(AssignmentFact, subject="area/{area_id}"):
    """An assignment was released early or has expired, and the area is free."""

    reason: EndReason
