from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Word
from services.campaign.activities.models import STATUSES
from services.campaign.fields import ImpersonalText
from services.campaign.workplaces.schemas import WorkplaceRequest


@dataclass(frozen=True, kw_only=True)
class WorkplaceChange:
    name: Annotated[str, ImpersonalText()]


@dataclass(frozen=True, kw_only=True)
class WorkplaceActivity:
    id: UUID
    title: str
    starts_at: datetime
    status: Annotated[str, Word(*STATUSES)]


@dataclass(frozen=True, kw_only=True)
class WorkplaceResponse(WorkplaceRequest):
    """`activities` are those that have the workplace's name as their place, latest first."""

    activities: list[WorkplaceActivity]
