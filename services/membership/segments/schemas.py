from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.validation.fields import UnitCode, Word
from services.membership.segments.genders import GENDERS


@dataclass(frozen=True, kw_only=True)
class GenderRequest:
    """The gender that a member chose to state. Null removes it."""

    gender: Annotated[str | None, Word(*GENDERS)]


@dataclass(frozen=True, kw_only=True)
class CountedWord:
    word: str
    count: int


@dataclass(frozen=True, kw_only=True)
class SegmentsResponse:
    """A unit's segment counts as of `counted_on`.

    Counts below 5 are suppressed: they are null or left out of the lists. `young`, `union_active`
    and `union_official` are available only for districts and the party. These three are updated
    only after enough members have joined or left.
    """

    unit: UnitCode
    counted_on: date | None
    young: int | None
    union_active: int | None
    union_official: int | None
    not_yet_asked: int | None
    interests: list[CountedWord]
    competences: list[CountedWord]
