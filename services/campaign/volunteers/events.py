from dataclasses import dataclass
from typing import Annotated

from infra.events.schema_hints import SchemaHint, UnitCode, Version, between
from services.campaign.events import CampaignFact

Week = Annotated[str, SchemaHint({"pattern": "^[0-9]{4}-W[0-9]{2}$", "examples": ["2026-W47"]})]


@dataclass(frozen=True)
class VolunteersCounted(CampaignFact, subject="unit/{unit}"):
    """The number of volunteers who logged conversations in an ISO week.

    The count covers a unit and the units below it. It is published for the party, districts and
    branches after the week ends. It is published again if reports are later added or voided.
    """

    unit: UnitCode
    week: Week
    volunteers: Annotated[int, between(0)]
    version: Version


@dataclass(frozen=True)
class YearCounted(CampaignFact, subject="unit/{unit}"):
    """The number of distinct volunteers and workplaces in a year's conversation reports.

    The counts cover a unit and the units below it. They are published for the party, districts and
    branches whenever a count changes.
    """

    unit: UnitCode
    year: Annotated[int, between(1900, 9998)]
    volunteers: Annotated[int, between(0)]
    workplaces: Annotated[int, between(0)]
    version: Version
