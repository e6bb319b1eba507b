"""The RPC calls about who may see an activity leader's name, and which names a leader sees."""

from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class LeadersRequest:
    """Asks which leaders of these activities a reader may see. `reader_id` is null for the public.

    `officer_unit` is the reader's unit if they have the scope `campaign:calendar`.
    """

    activity_ids: list[UUID]
    reader_id: UUID | None = None
    officer_unit: str | None = None


@dataclass(frozen=True, kw_only=True)
class Leader:
    """An activity's leader, whose name the requesting user may see.

    `shows_details` lets officers and the unit's members see personal details until the activity
    ends.
    """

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
    """A leader's name and public offices, as one text. `text` is null for a former member."""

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
    """One person on an activity's attendance sheet: a member, a prospect or the leader."""

    id: UUID
    is_member: bool
    is_waiting: bool
    came: bool


@dataclass(frozen=True, kw_only=True)
class Sheet:
    """The attendance sheet for an activity's leader. `unit` is null if access is denied.

    `guests` counts the guests who are not among the `entries`.
    """

    unit: str | None
    entries: list[SheetEntry]
    guests: int
