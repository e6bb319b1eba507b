from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.events.schema_hints import UnitCode, between
from services.campaign.events import CampaignFact

Number = Annotated[int, between(0)]


@dataclass(frozen=True)
class VisitsFact(CampaignFact):
    area_id: UUID
    unit: UnitCode
    visited_on: date
    no_answer: Number
    declined: Number
    return_later: Number
    conversation: Number


@dataclass(frozen=True)
class VisitsLogged(VisitsFact, subject="area/{area_id}"):
    """Visits or a tally were logged for one day in one area.

    The event has a count for each outcome.
    """


@dataclass(frozen=True)
class VisitsVoided(VisitsFact, subject="area/{area_id}"):
    """Visits or a tally were voided for one day in one area.

    The event has a count for each outcome.
    """
