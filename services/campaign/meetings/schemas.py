from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import validate
from marshmallow.validate import Length

from infra.ids import new_id
from infra.organisation.tree import ROOT
from infra.validation.fields import (
    Count,
    Day,
    Id,
    NewId,
    QueryFlag,
    Text,
    UnitCode,
    Word,
    check_distinct,
)
from infra.validation.query_strings import DaysQuery, Paging, UnitQuery
from infra.validation.schema import UNSET
from services.campaign.fields import FIRST_DAY, FIRST_INSTANT, ImpersonalText
from services.campaign.meetings.events import KIND_PATTERN, MAX_GUESTS, MAX_KIND_LENGTH, MODES
from services.campaign.meetings.models import CANCEL_REASONS, LEADER_GROUPS, PARTNERS, STATUSES

MAX_MEMBERS = 1000
MAX_PLACES = 100_000
MAX_OTHER_PARTNERS = 20
MAX_AREAS = 100
MAX_SIGNATURES = 10_000_000
STAGES = ("upcoming", "unreported", "held", "cancelled")
LAST_INSTANT = datetime(2100, 1, 1, tzinfo=UTC)


KindWord = Annotated[
    str,
    Text(high=MAX_KIND_LENGTH),
    validate.Regexp(
        KIND_PATTERN.replace("$", r"\Z"), error="Write words in small letters, a to z, joined by _."
    ),
]


Time = Annotated[
    datetime, validate.Range(FIRST_INSTANT, LAST_INSTANT, error="Not between 2015 and 2099.")
]


Link = Annotated[
    str, ImpersonalText(high=500), validate.URL(schemes={"https"}, error="Not an https:// address.")
]


Description = Annotated[str, ImpersonalText(high=5000)]
"""The activity's programme, with its speakers and their subjects."""


@dataclass(frozen=True, kw_only=True)
class ActivityLeader:
    group: Annotated[str, Word(*LEADER_GROUPS)]


Partners = Annotated[
    list[Annotated[str, Word(*PARTNERS)]], Length(max=len(PARTNERS)), check_distinct
]


OtherPartners = Annotated[
    list[Annotated[str, ImpersonalText(high=100)]], Length(max=MAX_OTHER_PARTNERS), check_distinct
]


Areas = Annotated[list[UUID], Length(max=MAX_AREAS), check_distinct]


@dataclass(frozen=True, kw_only=True)
class ActivityRequest:
    """A request to plan an activity.

    Activities are open to the public, except decision meetings and those with a `closed_reason`.

    Sign-ups beyond `limit` go on a waiting list. For a hybrid activity, the limit applies only to
    in-person participants. An activity of whole days starts and ends at midnight in Stockholm.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    kind: KindWord
    title: Annotated[str, ImpersonalText()]
    description: Description | None = None
    mode: Annotated[str, Word(*MODES)]
    place: Annotated[str | None, ImpersonalText()] = None
    link: Link | None = None
    starts_at: Time
    ends_at: Time
    open: bool | None = None
    closed_reason: Annotated[str | None, ImpersonalText()] = None
    limit: Annotated[int | None, Count(1, MAX_PLACES)] = None
    entry_id: UUID | None = None
    template_id: UUID | None = None
    leader: ActivityLeader | None = None
    partners: Partners = field(default_factory=list)
    other_partners: OtherPartners = field(default_factory=list)
    areas: Areas = field(default_factory=list)
    campaign_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class ActivityResponse(ActivityRequest):
    id: UUID
    activity_id: Annotated[UUID, Id(attribute="id", dump_only=True)]
    series_id: UUID | None
    all_day: bool
    held_on: date
    open: bool
    status: Annotated[str, Word(*STATUSES)]
    cancel_reason: str | None
    members: int
    guests: int
    signatures: int | None
    grade: Annotated[int | None, Count(1, 5)]
    worked: Annotated[str | None, Text(high=1000)]
    improve: Annotated[str | None, Text(high=1000)]
    version: Annotated[int, Count(1)]


@dataclass(frozen=True, kw_only=True)
class ListedActivity(ActivityResponse):
    """An activity with its member and prospect sign-up counts, excluding the waiting list."""

    unit_name: str
    signed_up_members: int
    signed_up_prospects: int


@dataclass(frozen=True, kw_only=True)
class ActivitySummary(ListedActivity):
    unit_kind: str
    waiting: int


@dataclass(frozen=True, kw_only=True)
class Organiser:
    name: str
    kind: str


@dataclass(frozen=True, kw_only=True)
class OpenActivity:
    """The public details of an open activity. The meeting link is only given on sign-up.

    `organiser` is the unit that organises the activity. The field is null for activities of the
    queried unit and the units below it.
    """

    id: UUID
    unit: UnitCode
    kind: str
    title: str
    description: Annotated[str | None, Text(high=5000)]
    mode: Annotated[str, Word(*MODES)]
    place: str | None
    starts_at: datetime
    ends_at: datetime
    all_day: bool
    organiser: Organiser | None


@dataclass(frozen=True, kw_only=True)
class OpenActivitiesQuery(Paging):
    unit: UnitCode = ROOT


@dataclass(frozen=True, kw_only=True)
class OrganiserQuery(UnitQuery):
    own: QueryFlag = False


@dataclass(frozen=True, kw_only=True)
class ActivitiesExportQuery(DaysQuery, OrganiserQuery):
    stage: Annotated[str | None, Word(*STAGES)] = None
    kind: KindWord | None = None
    status: Annotated[str | None, Word(*STATUSES)] = None


@dataclass(frozen=True, kw_only=True)
class ActivitiesQuery(ActivitiesExportQuery, Paging):
    series_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class ActivityChange:
    title: Annotated[str, ImpersonalText()] = UNSET
    description: Description | None = UNSET
    mode: Annotated[str, Word(*MODES)] = UNSET
    place: Annotated[str | None, ImpersonalText()] = UNSET
    link: Link | None = UNSET
    starts_at: Time = UNSET
    ends_at: Time = UNSET
    open: bool = UNSET
    closed_reason: Annotated[str | None, ImpersonalText()] = UNSET
    limit: Annotated[int | None, Count(1, MAX_PLACES)] = UNSET
    entry_id: UUID | None = UNSET
    leader: ActivityLeader | None = UNSET
    partners: Partners = UNSET
    other_partners: OtherPartners = UNSET
    areas: Areas = UNSET
    campaign_id: UUID | None = UNSET


@dataclass(frozen=True, kw_only=True)
class ActivityCancelRequest:
    """The reason `mistake` takes the activity back: it is then listed in no stage."""

    reason: Annotated[str, Word(*CANCEL_REASONS)]


@dataclass(frozen=True, kw_only=True)
class AttendanceRequest:
    """The attendance to record for an activity.

    The people listed in `members` and `prospects` are added to the attendees already recorded.
    Those in `absent` are removed. `guests` is the total number of guests, including prospects, and
    replaces the previous number. `signatures` is the number of people who signed a petition.
    """

    members: Annotated[list[UUID], Length(max=MAX_MEMBERS)] = field(default_factory=list)
    prospects: Annotated[list[UUID], Length(max=MAX_MEMBERS)] = field(default_factory=list)
    absent: Annotated[list[UUID], Length(max=MAX_MEMBERS)] = field(default_factory=list)
    guests: Annotated[int | None, Count(0, MAX_GUESTS)] = None
    signatures: Annotated[int | None, Count(0, MAX_SIGNATURES)] = None
    held_on: Annotated[date | None, Day(FIRST_DAY)] = None


@dataclass(frozen=True, kw_only=True)
class ActivityEvaluationRequest:
    grade: Annotated[int | None, Count(1, 5)]
    worked: Annotated[str | None, ImpersonalText(high=1000)] = None
    improve: Annotated[str | None, ImpersonalText(high=1000)] = None


@dataclass(frozen=True, kw_only=True)
class ActivityUndoRequest:
    pass
