from dataclasses import dataclass
from datetime import datetime
from uuid import UUID


@dataclass(frozen=True, kw_only=True)
class OwnEvening:
    """An evening in the member's branch. If it `is_full`, only its present phones get in."""

    link_id: UUID
    unit_name: str
    until: datetime
    is_full: bool


@dataclass(frozen=True, kw_only=True)
class JoinEveningRequest:
    """`device_id` is the random id that identifies the phone."""

    link_id: UUID
    device_id: UUID
