from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError

from infra.validation.fields import Day
from infra.validation.query_strings import UnitQuery
from services.campaign.fields import FIRST_DAY

LAST_DAY = date(2100, 12, 31)


@dataclass(frozen=True, kw_only=True)
class DoorResultsQuery(UnitQuery):
    """`on` defaults to the latest day with a hand-out or a conversation at a door."""

    on: Annotated[date | None, Day(FIRST_DAY)] = None

    def __post_init__(self) -> None:
        if self.on is not None and self.on > LAST_DAY:
            raise ValidationError(f"Use {LAST_DAY} or an earlier day.", "on")


@dataclass(frozen=True, kw_only=True)
class ResultArea:
    id: UUID
    name: str


@dataclass(frozen=True, kw_only=True)
class ReporterResult:
    """What one phone or volunteer reported. `logged_by` is null for reports that name nobody.

    `reported_on` has the days on which the reports arrived, as `POST /conversations/void` needs.
    """

    logged_by: str | None
    areas: list[ResultArea]
    doors: int
    conversations: int
    reported_on: list[date]


@dataclass(frozen=True, kw_only=True)
class TopicResult:
    topic: str
    conversations: int


@dataclass(frozen=True, kw_only=True)
class DoorResultsResponse:
    """One day at the doors. `earlier` and `later` are the nearest other days with any.

    The doors are counted in areas only. Those reported one by one are deleted 30 days after their
    round, but their conversations stay. Topics appear on the day after their report.
    """

    on: date
    earlier: date | None
    later: date | None
    doors: int
    no_answer: int
    declined: int
    return_later: int
    conversations: int
    reporters: list[ReporterResult]
    topics: list[TopicResult]
