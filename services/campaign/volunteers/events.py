from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import Count, UnitCode, Version
from services.campaign.events import CampaignFact


@dataclass(frozen=True, kw_only=True)
class YearCounted(CampaignFact, subject="unit/{unit}"):
    """The number of distinct volunteers and workplaces in a year's conversation reports.

    The counts cover a unit and the units below it. They are published for the party, districts and
    branches whenever a count changes.
    """

    unit: UnitCode
    year: Annotated[int, Count(1900, 9998)]
    volunteers: int
    workplaces: int
    version: Version
