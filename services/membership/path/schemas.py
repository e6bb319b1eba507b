from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import QueryCount, UnitCode
from infra.validation.query_strings import UnitQuery


@dataclass(frozen=True, kw_only=True)
class PathQuery(UnitQuery):
    year: Annotated[int | None, QueryCount(2000, 2100)] = None


@dataclass(frozen=True, kw_only=True)
class PathSteps:
    """Numbers of people. `interested` is the year's new members and its other prospects.

    The steps after `joined` count those new members who took the step in their first twelve months.
    """

    interested: int
    joined: int
    welcomed: int
    educated: int
    attended: int
    took_task: int


@dataclass(frozen=True, kw_only=True)
class Retention:
    """New members of the year `joined_in` whose anniversary has come, and how many stayed to it."""

    after_years: int
    joined_in: int
    members: int
    stayed: int


@dataclass(frozen=True, kw_only=True)
class PathResponse:
    """`imported` is the number of the year's new members who were imported, and so are left out."""

    unit: UnitCode
    year: int
    steps: PathSteps
    imported: int
    retention: list[Retention]
