from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Count, UnitCode, Word
from services.campaign.events import CampaignFact

MODES = ("visits", "tally")
END_REASONS = ("released", "expired")
Mode = Annotated[str, Word(*MODES)]
Round = Annotated[int, Count(1)]
EndReason = Annotated[str, Word(*END_REASONS)]


@dataclass(frozen=True, kw_only=True)
class AssignmentFact(CampaignFact):
    area_id: UUID
    unit: UnitCode
    assignment_id: UUID
    mode: Mode
    round: Round


@dataclass(frozen=True, kw_only=True)
class AreaAssigned(AssignmentFact, subject="area/{area_id}"):
    """A door-knocking area was assigned to a volunteer.

    The assignment expires at `until`, unless the area is released earlier. `round` numbers the
    passes through the area. `mode` is `visits` for reporting door by door, or `tally` for totals.
    """

    until: datetime


@dataclass(frozen=True, kw_only=True)
class AreaReleased(AssignmentFact, subject="area/{area_id}"):
    """A door-knocking area is free again, because its assignment was released or expired."""

    reason: EndReason
