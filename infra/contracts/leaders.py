"""The RPC calls about activity leaders.

Campaign knows who leads each activity, but only membership knows people's names. So membership asks
campaign for ids, and adds the names. It does so for three purposes:

- LIST_LEADERS: to show a reader the leaders of some activities, if the reader may see them.
- LIST_LEADER_OFFERS: to find the members who have volunteered to lead activities on a topic.
- GET_LEADER_SHEET: to show a leader who has signed up, so that they can tick off who came.

With GET_BYLINE, the mail service asks membership for the text that presents a leader in a mail.
"""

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
    topic: str | None  # None asks for the offers on all topics.


# A member's standing offer to lead activities. It has nothing to do with an offer of training.
@dataclass(frozen=True, kw_only=True)
class Offer:
    member_id: UUID
    topics: list[str]  # Empty if the member will take any topic.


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

    # The activity's unit, or None unless the member leads the activity and it is within a week.
    unit: str | None
    entries: list[SheetEntry]
    guests: int


LIST_LEADERS = Call("campaign", "list_leaders", LeadersRequest, Leaders)
LIST_LEADER_OFFERS = Call("campaign", "list_leader_offers", OffersRequest, Offers)
GET_LEADER_SHEET = Call("campaign", "get_leader_sheet", SheetRequest, Sheet)
GET_BYLINE = Call("membership", "get_byline", BylineRequest, Byline)
