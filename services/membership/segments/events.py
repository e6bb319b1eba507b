from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.security.cell_suppression import MIN_PEOPLE
from infra.validation.fields import Count, UnitCode, Word
from services.membership.events import MembershipFact

SEGMENTS = (
    "young",
    "union_active",
    "union_official",
    "young_recruited",
    "union_active_recruited",
    "union_official_recruited",
)

Segment = Annotated[str, Word(*SEGMENTS)]


@dataclass(frozen=True, kw_only=True)
class SegmentCounted(MembershipFact, subject="unit/{unit}"):
    """The number of members in a segment on a given day, for a district or the party.

    Segments ending in `_recruited` count only members who joined that year. The event is published
    daily. To protect individuals, the count is updated only after enough members have joined or
    left.
    """

    unit: UnitCode
    on: date
    segment: Segment
    count: Annotated[int, Count(MIN_PEOPLE)]
