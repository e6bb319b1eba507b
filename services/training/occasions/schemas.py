from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class UpcomingSession:
    """A session that members can be invited to. A course that is always open has no `starts_on`."""

    id: UUID
    title: str
    unit_name: str
    place: Annotated[str | None, Text(high=500)]
    starts_on: date | None
    starts_at: datetime | None
