from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from infra import clock
from infra.validation.fields import Count, Day, QueryCount, UnitCode
from infra.validation.query_strings import DaysQuery, UnitPageQuery, UnitQuery
from services.campaign.fields import FIRST_DAY

MAX_INACTIVE_DAYS = 3660
LAST_YEAR = 2100


def _eleven_months_ago() -> date:
    return clock.add_months(clock.today().replace(day=1), -11)


@dataclass(frozen=True, kw_only=True)
class TopicMonthsQuery(DaysQuery, UnitPageQuery):
    """Selects the months between `from` and `to`, inclusive.

    The default is the last twelve months.
    """

    first_day: Annotated[date, Day(FIRST_DAY, data_key="from")] = field(
        default_factory=_eleven_months_ago
    )
    last_day: Annotated[date, Day(FIRST_DAY, data_key="to")] = field(default_factory=clock.today)


@dataclass(frozen=True, kw_only=True)
class TopicMonthResponse:
    month: date
    topic: str
    conversations: int


@dataclass(frozen=True, kw_only=True)
class CampaignChildResponse:
    """One unit's progress towards its campaign target.

    `share` is `conversations` divided by `target`, and can exceed 1.
    """

    unit: UnitCode
    name: str
    target: Annotated[int | None, Count(1)]
    conversations: int
    share: float | None


@dataclass(frozen=True, kw_only=True)
class CampaignProgressResponse(CampaignChildResponse):
    campaign_id: UUID
    volunteers: int
    workplaces: int
    children: list[CampaignChildResponse]


@dataclass(frozen=True, kw_only=True)
class SilentQuery(UnitQuery):
    days: Annotated[int, QueryCount(1, MAX_INACTIVE_DAYS)] = 14


@dataclass(frozen=True, kw_only=True)
class SilentResponse:
    """A branch with no recent conversations in a campaign.

    `since` is the date of its last conversation, or null if there was none.
    """

    unit: UnitCode
    name: str
    since: date | None
    days: int


@dataclass(frozen=True, kw_only=True)
class ReachedQuery(UnitQuery):
    year: Annotated[int | None, QueryCount(FIRST_DAY.year, LAST_YEAR)] = None


@dataclass(frozen=True, kw_only=True)
class ReachedWorkplace:
    name: str
    conversations: int
    last_held_on: date


@dataclass(frozen=True, kw_only=True)
class ReachedResponse:
    unit: UnitCode
    year: Annotated[int, Count(FIRST_DAY.year, LAST_YEAR)]
    workplaces: int
    conversations: int
    by_workplace: list[ReachedWorkplace]
