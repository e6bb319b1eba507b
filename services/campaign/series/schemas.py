from dataclasses import dataclass
from typing import Annotated, Literal

from infra.validation.fields import Count
from services.campaign.activities.schemas import ActivityRequest

MAX_DATES = 53

Interval = Literal["week", "two_weeks", "month"]


@dataclass(frozen=True, kw_only=True)
class SeriesRequest(ActivityRequest):
    """The first date of a series, and how it repeats. `count` includes the first date.

    All dates have the same weekday and the same times in Stockholm, also across summer time.
    `month` keeps the week of the month, such as the second Tuesday. The fifth means the last.
    """

    every: Interval
    count: Annotated[int, Count(2, MAX_DATES)]
