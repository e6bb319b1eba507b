from dataclasses import dataclass
from datetime import date
from uuid import UUID

from infra.validation.fields import UnitCode
from services.campaign.events import CampaignEvent


@dataclass(frozen=True, kw_only=True)
class VisitsEvent(CampaignEvent):
    area_id: UUID
    unit: UnitCode
    visited_on: date
    no_answer: int
    declined: int
    return_later: int
    conversation: int


@dataclass(frozen=True, kw_only=True)
class VisitsLogged(VisitsEvent, subject="area/{area_id}"):
    """Door-knocking was logged for one day in one area, either door by door or as totals.

    The event has the number of doors with each outcome.
    """


@dataclass(frozen=True, kw_only=True)
class VisitsVoided(VisitsEvent, subject="area/{area_id}"):
    """Door-knocking that had been logged for one day in one area was voided.

    The event has the number of doors with each outcome.
    """
