from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, UnitCode, Word
from services.training.courses.models import CourseKind
from services.training.sessions.models import MODES


@dataclass(frozen=True, kw_only=True)
class UpcomingSession:
    """A session that members can be invited to. A course that is always open has no `starts_on`.

    `free_seats` is null without a limit. `km` is the distance from the unit's branch, if the
    session has a place nearby.
    """

    id: UUID
    title: str
    unit_name: str
    place: Annotated[str | None, Text(high=500)]
    starts_on: date | None
    starts_at: datetime | None
    course_id: UUID
    kind: CourseKind
    mode: Annotated[str, Word(*MODES)]
    unit: UnitCode
    free_seats: int | None
    km: int | None
