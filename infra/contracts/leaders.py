"""The RPC calls that decide who sees an activity leader's name, and whose names the leader sees."""

from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.contracts.call import Call
from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class LeadersRequest:
    """Asks for which of these activities a reader may see the name of the activity's leader.

    `reader_id` is a member's id, or null for the public. `officer_unit` is the reader's unit if
    they have the scope `campaign:calendar`.
    """

    activity_ids: list[UUID]
    reader_id: UUID | None = None
    officer_unit: str | None = None


@dataclass(frozen=True, kw_only=True)
class Leader:
    """An activity's leader, whose name the requesting user may see.

    `shows_details` is true if the user may also see the leader's personal details.
    """

    activity_id: UUID
    member_id: UUID
    has_accepted: bool
    shows_details: bool


@dataclass(frozen=True, kw_only=True)
class Leaders:
    """The leaders of the requested activities whose names the requesting user may see."""

    items: list[Leader]


@dataclass(frozen=True, kw_only=True)
class BylineRequest:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class Byline:
    """An activity leader's name and public offices as one text, or null for a former member."""

    text: Annotated[str | None, Text(max_length=20_000)]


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
    """The list on which an activity's leader records who came. `unit` is null if access is denied.

    `guests` counts the non-members who came but are not named in `entries`.
    """

    unit: str | None
    entries: list[SheetEntry]
    guests: int


LIST_LEADERS = Call("campaign", "list_leaders", LeadersRequest, Leaders)
LIST_LEADER_OFFERS = Call("campaign", "list_leader_offers", OffersRequest, Offers)
GET_LEADER_SHEET = Call("campaign", "get_leader_sheet", SheetRequest, Sheet)
GET_BYLINE = Call("membership", "get_byline", BylineRequest, Byline)
