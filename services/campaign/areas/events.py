from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import ChoiceField, StrictInt, UnitCode
from services.campaign.events import CampaignEvent

MODES = ("visits", "tally")
END_REASONS = ("released", "expired")
Mode = Annotated[str, ChoiceField(*MODES)]
Round = Annotated[int, StrictInt(1)]
EndReason = Annotated[str, ChoiceField(*END_REASONS)]


@dataclass(frozen=True, kw_only=True)
class AssignmentEvent(CampaignEvent):
    area_id: UUID
    unit: UnitCode
    assignment_id: UUID
    mode: Mode
    round: Round


@dataclass(frozen=True, kw_only=True)
class AreaAssigned(AssignmentEvent, subject="area/{area_id}"):
    """A door-knocking area was assigned to a volunteer.

    The assignment expires at `until`, unless the area is released earlier. `round` numbers the
    passes through the area. `mode` is `visits` for reporting door by door, or `tally` for totals.

    This event is published again, with the same `assignment_id`, if the volunteer's departure from
    the party released the area, and is undone.
    """

    until: datetime


@dataclass(frozen=True, kw_only=True)
class AreaReleased(AssignmentEvent, subject="area/{area_id}"):
    """A door-knocking area is free again, because its assignment was released or expired."""

    reason: EndReason
