"""What the services ask each other, to name a meeting's leader or to show a leader names."""

from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class LeadersRequest:
    """`reader_id` is null for the public. `officer_unit` is set for a reader of its calendar."""

    activity_ids: list[UUID]
    reader_id: UUID | None = None
    officer_unit: str | None = None


@dataclass(frozen=True, kw_only=True)
class Leader:
    """`shows_details` is for the organisers and the unit's members, until the activity is over."""

    activity_id: UUID
    member_id: UUID
    has_accepted: bool
    shows_details: bool


@dataclass(frozen=True, kw_only=True)
class Leaders:
    """The leaders whose names the reader may see."""

    items: list[Leader]


@dataclass(frozen=True, kw_only=True)
class BylineRequest:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class Byline:
    """A leader's name and public offices. `text` is null for somebody who has left."""

    text: Annotated[str | None, Text(high=20_000)]


@dataclass(frozen=True, kw_only=True)
class OffersRequest:
    topic: str | None


@dataclass(frozen=True, kw_only=True)
class Offer:
    member_id: UUID
    topics: list[str]


@dataclass(frozen=True, kw_only=True)
class Offers:
    items: list[Offer]


@dataclass(frozen=True, kw_only=True)
class SheetRequest:
    activity_id: UUID
    leader_id: UUID


@dataclass(frozen=True, kw_only=True)
class SheetEntry:
    """A member or a prospect who signed up, or the leader."""

    id: UUID
    is_member: bool
    is_waiting: bool
    came: bool


@dataclass(frozen=True, kw_only=True)
class Sheet:
    """A leader's attendance sheet. `unit` is null if the member may not read it now.

    `guests` counts the guests who are not among the `entries`.
    """

    unit: str | None
    entries: list[SheetEntry]
    guests: int
