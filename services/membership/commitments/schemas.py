from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.organisation.commitments import LEVEL_OF_KIND, REFORMS
from infra.validation.fields import QueryCount, UnitCode, Word
from infra.validation.query_strings import UnitQuery


@dataclass(frozen=True, kw_only=True)
class CommitmentsQuery(UnitQuery):
    """Filters for listing commitments. `year` defaults to the current year."""

    year: Annotated[int | None, QueryCount(2000, 2100)] = None
    reform: Annotated[str | None, Word(*REFORMS)] = None


@dataclass(frozen=True, kw_only=True)
class CommitmentResponse:
    """A commitment, with the progress of a unit and its child units.

    Fields ending in `_sv` are in Swedish, and other texts are in English.

    `fulfilled_by` describes the event that fulfils the commitment automatically. If it is null, the
    unit must record the fulfilment manually.

    `own` is true if the commitment applies to the unit itself. `children` is the number of open
    child units that have the commitment.
    """

    key: str
    reform: Annotated[str, Word(*REFORMS)]
    levels: list[Annotated[str, Word(*dict.fromkeys(LEVEL_OF_KIND.values()))]]
    yearly: bool
    undertaking: str
    undertaking_sv: str
    fulfilled_by: str | None
    fulfilled_by_sv: str | None
    own: bool
    fulfilled_on: date | None
    children: int
    children_fulfilled: int


@dataclass(frozen=True, kw_only=True)
class FulfilmentRequest:
    fulfilled_on: date


@dataclass(frozen=True, kw_only=True)
class FulfilmentResponse:
    unit: UnitCode
    key: str
    fulfilled_on: date
