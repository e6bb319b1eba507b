from dataclasses import dataclass
from typing import Annotated

from marshmallow import fields, validate

from infra.validation.fields import Count, UnitCode, Version
from services.campaign.events import CampaignFact

Week = Annotated[
    str, fields.String(metadata={"examples": ["2026-W47"]}), validate.Regexp("^[0-9]{4}-W[0-9]{2}$")
]


@dataclass(frozen=True, kw_only=True)
class VolunteersCounted(CampaignFact, subject="unit/{unit}"):
    """The number of volunteers who logged conversations in an ISO week.

    The count covers a unit and the units below it. It is published for the party, districts and
    branches after the week ends. It is published again if reports are later added or voided.
    """

    unit: UnitCode
    week: Week
    volunteers: int
    version: Version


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
