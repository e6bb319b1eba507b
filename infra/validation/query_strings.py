"""Parts of query strings that many routes share."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import ValidationError

from infra.validation.fields import IsoDate, QueryInt, SubtreeFilter
from infra.validation.schema import UNSET


@dataclass(frozen=True, kw_only=True)
class Paging:
    limit: Annotated[int, QueryInt(1, 500)] = 100
    """The maximum number of items on the page."""
    cursor: str | None = None
    """The `next` value from the previous page. Leave it out to get the first page.

    If the list's stated order can change, a connection gets it by id instead, and misses no record.
    """


@dataclass(frozen=True, kw_only=True)
class UnitQuery:
    unit: Annotated[str, SubtreeFilter()] = UNSET


@dataclass(frozen=True, kw_only=True)
class UnitPageQuery(UnitQuery, Paging):
    """Query parameters for a paginated list filtered by unit."""


@dataclass(frozen=True, kw_only=True)
class DaysQuery:
    """An inclusive date range. Either end may be left out."""

    first_day: Annotated[date | None, IsoDate(data_key="from")] = None
    """The first day to include."""
    last_day: Annotated[date | None, IsoDate(data_key="to")] = None
    """The last day to include."""

    def __post_init__(self) -> None:
        first = self.first_day
        last = self.last_day
        if first is not None and last is not None and last < first:
            raise ValidationError("The day is before `from`. Use that day or a later one.", "to")
