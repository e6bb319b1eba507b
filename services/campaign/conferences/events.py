from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.campaign.events import CampaignFact


@dataclass(frozen=True, kw_only=True)
class ConferenceAttended(CampaignFact, subject="activity/{activity_id}"):
    """A branch or a district attended the yearly conference. Published once per unit."""

    activity_id: UUID
    unit: UnitCode
    held_on: date
