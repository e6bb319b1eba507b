from collections.abc import Mapping
from dataclasses import dataclass, field
from uuid import UUID

from infra.formats.ical import Occasion


@dataclass(frozen=True)
class Content:
    """What one recipient is told: the template's values, and a calendar entry.

    `offered_id` is the course session that the message offers.
    """

    values: Mapping[str, str] = field(default_factory=dict)
    calendar: Occasion | None = None
    offered_id: UUID | None = None
