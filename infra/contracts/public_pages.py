"""The RPC calls with which the access service gets the content of the public pages."""

from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Literal
from uuid import UUID

from infra.contracts.call import Call
from infra.domain.pictures import PublicPicture
from infra.programme.tree import ROOT
from infra.validation.fields import Text, UnitCode

LongText = Annotated[str, Text(max_length=20_000)]


@dataclass(frozen=True, kw_only=True)
class PublicActivitiesRequest:
    """Asks for the upcoming open activities in and around `unit`, or only for `activity_id`."""

    unit: UnitCode = ROOT
    activity_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class PublicDate:
    id: UUID
    starts_at: datetime
    all_day: bool


@dataclass(frozen=True, kw_only=True)
class PublicActivity:
    """An open activity. `leader_id` is set only if the leader has agreed to be named in public."""

    id: UUID
    unit: UnitCode
    kind: str
    title: str
    description: LongText | None
    mode: str
    place: str | None
    series_id: UUID | None
    starts_at: datetime
    all_day: bool
    stage: Literal["upcoming", "over", "cancelled"]
    later_dates: list[PublicDate]
    leader_id: UUID | None
    partners: list[str]  # The keys of the co-organisers that the programme lists.
    other_partners: list[str]  # The names of any other co-organisers.
    picture: PublicPicture | None
    has_leader: bool = False  # If so, the page warns that the leader sees who signs up.


@dataclass(frozen=True, kw_only=True)
class PublicActivities:
    """Open activities, the unit's own first. A series appears once, as its next date."""

    items: list[PublicActivity]


@dataclass(frozen=True, kw_only=True)
class PublicDetailsRequest:
    """Asks for a unit's details and open petitions, or with `petition_id` for that petition."""

    unit: UnitCode = ROOT
    petition_id: UUID | None = None
    leader_ids: list[UUID] = field(default_factory=list)  # The activity leaders to be named.


@dataclass(frozen=True, kw_only=True)
class PublicUpdate:
    written_on: date
    text: LongText


@dataclass(frozen=True, kw_only=True)
class PublicPetition:
    """A petition. `count` is the number of its signatures, online and on paper."""

    id: UUID
    unit: UnitCode
    title: str
    text: LongText
    recipient: str
    revision: int
    last_day: date
    is_open: bool
    count: int
    outcome: LongText | None
    updates: list[PublicUpdate]
    picture: PublicPicture | None


@dataclass(frozen=True, kw_only=True)
class PublicDetails:
    """What membership adds to a public page. `leaders` maps a member's id to name and titles."""

    contact_email: LongText | None = None
    members: int | None = None
    picture: PublicPicture | None = None
    fee_text: LongText | None = None
    payment_url: LongText | None = None
    notice_version: int | None = None  # The privacy notice that the page's forms refer to.
    petitions: list[PublicPetition] = field(default_factory=list)
    leaders: dict[str, LongText] = field(default_factory=dict)


LIST_PUBLIC_ACTIVITIES = Call(
    "campaign", "list_public_activities", PublicActivitiesRequest, PublicActivities
)
GET_PUBLIC_DETAILS = Call("membership", "get_public_details", PublicDetailsRequest, PublicDetails)
