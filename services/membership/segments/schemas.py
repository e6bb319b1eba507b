from dataclasses import dataclass
from datetime import date
from typing import Annotated

from marshmallow import fields

from infra.validation.fields import Code, Count, Day, Text, Word
from infra.validation.schema import nested
from services.membership.segments.genders import GENDERS


@dataclass(frozen=True, kw_only=True)
class GenderRequest:
    """The gender that a member chose to state. Null removes it."""

    gender: Annotated[str | None, Word(*GENDERS, required=True, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class CountedWord:
    word: Annotated[str, Text()]
    count: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class SegmentsResponse:
    """A unit's segment counts as of `counted_on`.

    Counts below 5 are suppressed: they are null or left out of the lists. `young`, `union_active`
    and `union_official` are available only for districts and the party. These three are updated
    only after enough members have joined or left.
    """

    unit: Annotated[str, Code()]
    counted_on: Annotated[date | None, Day(allow_none=True)]
    young: Annotated[int | None, Count(allow_none=True)]
    union_active: Annotated[int | None, Count(allow_none=True)]
    union_official: Annotated[int | None, Count(allow_none=True)]
    not_yet_asked: Annotated[int | None, Count(allow_none=True)]
    interests: Annotated[list[CountedWord], fields.List(nested(CountedWord))]
    competences: Annotated[list[CountedWord], fields.List(nested(CountedWord))]
