from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from infra.validation.fields import UnitCode


@dataclass(frozen=True, kw_only=True)
class UnionChoice:
    """Whether union leaders may see the member's name, phone number and e-mail address."""

    agreed: bool


@dataclass(frozen=True, kw_only=True)
class UnionContact:
    """`phone` is null also for a member who wants no calls."""

    member_id: UUID
    unit: UnitCode
    consent_at: datetime
    name: str | None
    phone: str | None
    email: str | None


@dataclass(frozen=True, kw_only=True)
class UnionContactsResponse:
    items: list[UnionContact]
    next: str | None
    total: int
