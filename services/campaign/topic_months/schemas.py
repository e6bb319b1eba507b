from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra import clock
from infra.validation.fields import Count, Day, Text
from infra.validation.query_strings import DaysQuery, UnitPageQuery
from services.campaign.fields import FIRST_DAY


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
class TopicMonthReply:
    month: Annotated[date, Day()]
    topic: Annotated[str, Text()]
    conversations: Annotated[int, Count()]
