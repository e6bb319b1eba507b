from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra import clock
from infra.validation.fields import Code, Count, Day, Id, QueryCount, Text
from infra.validation.query_strings import DaysQuery, UnitPageQuery, UnitQuery
from infra.validation.schema import nested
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

    first_day: Annotated[date, Day(FIRST_DAY, data_key="from", load_default=_eleven_months_ago)]
    last_day: Annotated[date, Day(FIRST_DAY, data_key="to", load_default=clock.today)]


@dataclass(frozen=True, kw_only=True)
class TopicMonthResponse:
    month: Annotated[date, Day()]
    topic: Annotated[str, Text()]
    conversations: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class CampaignChildResponse:
    """One unit's progress towards its campaign target.

    `share` is `conversations` divided by `target`, and can exceed 1.
    """

    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    target: Annotated[int | None, Count(1, allow_none=True)]
    conversations: Annotated[int, Count()]
    share: Annotated[float | None, fields.Float(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class CampaignProgressResponse(CampaignChildResponse):
    campaign_id: Annotated[UUID, Id()]
    volunteers: Annotated[int, Count()]
    workplaces: Annotated[int, Count()]
    children: Annotated[list[CampaignChildResponse], fields.List(nested(CampaignChildResponse))]


@dataclass(frozen=True, kw_only=True)
class SilentQuery(UnitQuery):
    days: Annotated[int, QueryCount(1, MAX_INACTIVE_DAYS, load_default=14)]


@dataclass(frozen=True, kw_only=True)
class SilentResponse:
    """A branch with no recent conversations in a campaign.

    `since` is the date of its last conversation, or null if there was none.
    """

    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]
    since: Annotated[date | None, Day(allow_none=True)]
    days: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class ReachedQuery(UnitQuery):
    year: Annotated[int | None, QueryCount(FIRST_DAY.year, LAST_YEAR, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ReachedResponse:
    unit: Annotated[str, Code()]
    year: Annotated[int, Count(FIRST_DAY.year, LAST_YEAR)]
    workplaces: Annotated[int, Count()]
    conversations: Annotated[int, Count()]
