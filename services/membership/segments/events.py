from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.events.schema_hints import UnitCode, between, one_of
from infra.security.cell_suppression import MIN_PEOPLE
from services.membership.events import MembershipFact

SEGMENTS = (
    "young",
    "union_active",
    "union_official",
    "young_recruited",
    "union_active_recruited",
    "union_official_recruited",
)

Segment = Annotated[str, one_of(SEGMENTS)]


@dataclass(frozen=True)
class SegmentCounted(MembershipFact, subject="unit/{unit}"):
    """The number of members of a district, or of the party, who are in a segment on a day.

    Segments that end with `_recruited` count only those who joined in that year. The events are
    published once a day. A number stays the same until enough people have joined or left.
    """

    unit: UnitCode
    on: date
    segment: Segment
    count: Annotated[int, between(MIN_PEOPLE)]
