from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import fields

from infra.organisation.commitments import LEVEL_OF_KIND, REFORMS
from infra.validation.fields import Code, Count, Data, Day, Flag, QueryCount, Text, Word
from infra.validation.query_strings import UnitQuery


@dataclass(frozen=True, kw_only=True)
class CommitmentsQuery(UnitQuery):
    """Filters for listing commitments. `year` defaults to the current year."""

    year: Annotated[int | None, QueryCount(2000, 2100, load_default=None)]
    reform: Annotated[str | None, Word(*REFORMS, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class CommitmentResponse:
    """A commitment, with the progress of a unit and its child units.

    Fields ending in `_sv` are in Swedish, and other texts are in English.

    `fulfilled_by` describes the event that fulfils the commitment automatically. If it is null, the
    unit must record the fulfilment manually.

    `own` is true if the commitment applies to the unit itself. `children` is the number of open
    child units that have the commitment.
    """

    key: Annotated[str, Text()]
    reform: Annotated[str, Word(*REFORMS)]
    levels: Annotated[list[str], fields.List(Word(*dict.fromkeys(LEVEL_OF_KIND.values())))]
    yearly: Annotated[bool, Flag()]
    undertaking: Annotated[str, Text()]
    undertaking_sv: Annotated[str, Text()]
    fulfilled_by: Annotated[str | None, Text(allow_none=True)]
    fulfilled_by_sv: Annotated[str | None, Text(allow_none=True)]
    own: Annotated[bool, Flag()]
    fulfilled_on: Annotated[date | None, Day(allow_none=True)]
    children: Annotated[int, Count()]
    children_fulfilled: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class FulfilmentRequest:
    fulfilled_on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class FulfilmentResponse:
    unit: Annotated[str, Code()]
    key: Annotated[str, Text()]
    fulfilled_on: Annotated[date, Day()]


class HeldData(Data):
    unit = Code(required=True)
    held_on = Day(required=True)


class ActivityData(HeldData):
    kind = Text(high=40, required=True)
    open = Flag(required=True)


class GoalStatusData(Data):
    unit = Code(required=True)
    goal = Text(high=60, required=True)
    year = Count(1900, 9998, required=True)
    status = Text(high=20, required=True)


class BreakdownData(Data):
    unit = Code(required=True)
    year = Count(1900, 9998, required=True)
