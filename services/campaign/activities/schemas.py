"""The requests and responses of activities.

Importing this module also registers which changes publish ActivityChanged: see `announce_changes`.
"""

from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from typing import Annotated, Literal
from uuid import UUID

from marshmallow import validate
from marshmallow.validate import Length

from infra.contracts.occasions import Mode
from infra.core.ids import new_id
from infra.database.changes import track_changes
from infra.domain.pictures import PublicPicture
from infra.domain.revisions import Revised, derive_revision
from infra.events.changed_records import announce_changes
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT
from infra.validation.fields import (
    ChoiceField,
    Id,
    IsoDate,
    NewId,
    QueryBool,
    StrictInt,
    Text,
    UnitCode,
    check_distinct,
)
from infra.validation.query_strings import DaysQuery, Paging, UnitQuery
from infra.validation.schema import UNSET
from services.campaign.activities.events import (
    KIND_PATTERN,
    MAX_GUESTS,
    MAX_KIND_LENGTH,
    ActivityChanged,
)
from services.campaign.activities.models import (
    CANCEL_REASONS,
    LEADER_ANSWERS,
    STATUSES,
    Activity,
    Signup,
)
from services.campaign.fields import FIRST_DAY, FIRST_INSTANT, ImpersonalText

MAX_MEMBERS = 1000
MAX_SEATS = 100_000
MAX_OTHER_PARTNERS = 20
MAX_AREAS = 100
MAX_SIGNATURES = 10_000_000
STAGES = ("upcoming", "unreported", "held", "cancelled")
LAST_INSTANT = datetime(2100, 1, 1, tzinfo=UTC)


# In Python, `$` also matches before a final newline, whereas `\Z` matches only at the very end.
KindWord = Annotated[
    str,
    Text(max_length=MAX_KIND_LENGTH),
    validate.Regexp(
        KIND_PATTERN.replace("$", r"\Z"), error="Write words in small letters, a to z, joined by _."
    ),
]


Time = Annotated[
    datetime, validate.Range(FIRST_INSTANT, LAST_INSTANT, error="Not between 2015 and 2099.")
]


# The id in a meeting's link can look like a telephone number or an e-mail address, so unlike
# other texts, a link is not checked for contact details.
Link = Annotated[
    str,
    Text(max_length=500),
    validate.URL(schemes={"https"}, error="Not an https:// address."),
    validate.Regexp(r"^[^/]*//[^/@]+(/.*)?\Z", error="Write the site's name, without an @ in it."),
]


Description = Annotated[str, ImpersonalText(max_length=5000)]


Partners = Annotated[
    list[Annotated[str, ChoiceField(*PROGRAMME.partners)]],
    Length(max=len(PROGRAMME.partners)),
    check_distinct,
]


OtherPartners = Annotated[
    list[Annotated[str, ImpersonalText(max_length=100)]],
    Length(max=MAX_OTHER_PARTNERS),
    check_distinct,
]


Areas = Annotated[list[UUID], Length(max=MAX_AREAS), check_distinct]


@dataclass(frozen=True, kw_only=True)
class ActivityRequest:
    """A request to plan an activity. The activity is public by default, if its kind allows that."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    kind: KindWord
    """The kind of activity, which must be one of those that `GET /activity-kinds` lists."""
    title: Annotated[str, ImpersonalText()]
    """The name that participants see."""
    description: Description | None = None
    """The activity's agenda, with its speakers and their subjects."""
    mode: Mode
    """Whether people take part in person, online or in both ways."""
    place: Annotated[str | None, ImpersonalText()] = None
    """Where it is held. A remote activity has no place."""
    link: Link | None = None
    """The URL of the online meeting. Required for remote and hybrid activities."""
    starts_at: Time
    """When the activity starts. An all-day activity starts and ends at local midnight."""
    ends_at: Time
    """When it ends, at most 14 days after the start."""
    open: bool | None = None
    """Whether the public may attend. Members-only kinds of activity are never public."""
    closed_reason: Annotated[str | None, ImpersonalText()] = None
    """Why the activity is not open to the public. Not needed if its kind is for members only."""
    capacity: Annotated[int | None, StrictInt(1, MAX_SEATS)] = None
    """The number of seats. Remote participants in a hybrid activity do not take a seat."""
    entry_id: UUID | None = None
    """The item in an annual plan (a list of activities to hold) that this activity fulfils."""
    template_id: UUID | None = None
    leader_id: UUID | None = None
    """The member to ask to lead: one from the unit, or a public office holder who offers to."""
    partners: Partners = field(default_factory=list)
    """The partner organisations that take part, chosen from the list in the party's programme."""
    other_partners: OtherPartners = field(default_factory=list)
    """The names of participating organisations that are not in the party's list of partners."""
    areas: Areas = field(default_factory=list)
    """The ids of the areas to assign to volunteers, if this is a door-knocking activity."""
    campaign_id: UUID | None = None
    """The campaign that the visits count towards, if this is a door-knocking activity."""


@dataclass(frozen=True, kw_only=True)
class ActivityResponse(ActivityRequest):
    id: UUID
    activity_id: Annotated[UUID, Id(attribute="id", dump_only=True)]
    """The same as `id`."""
    series_id: UUID | None
    """The id of the first activity in the series, or null if the activity does not repeat."""
    all_day: bool
    """Whether the activity starts and ends at local midnight."""
    held_on: date
    """The local start date, unless another day was given when attendance was recorded."""
    open: bool
    board_only: bool
    """Whether the activity is a board meeting, which only the unit's board can see."""
    status: Annotated[str, ChoiceField(*STATUSES)]
    """An activity is `held` once its attendance is recorded."""
    leader_answer: Annotated[str | None, ChoiceField(*LEADER_ANSWERS)]
    """The answer of the member asked to lead. Null for callers without access to the unit."""
    cancel_reason: str | None
    """Why it was cancelled."""
    members: int
    """The number of members who attended."""
    guests: int
    """The number of guests who attended, including prospects."""
    signatures: int | None
    """The number of signatures that were collected for a petition during the activity."""
    grade: Annotated[int | None, StrictInt(1, 5)]
    """The organising unit's rating of how the activity went, from 1 to 5."""
    worked: Annotated[str | None, Text(max_length=1000)]
    """What worked well, according to the organisers' evaluation of the activity."""
    improve: Annotated[str | None, Text(max_length=1000)]
    """What to do better, according to the organisers' evaluation of the activity."""
    version: Annotated[int, StrictInt(1)]
    revision: str | None
    """Send this with a change, to make it conditional. Null without access to the unit."""


derive_revision(Activity, ActivityResponse)


@dataclass(frozen=True, kw_only=True)
class ListedActivity(ActivityResponse):
    """An activity, with the number of members and prospects who have signed up."""

    unit_name: str
    """The name of the organising unit."""
    signed_up_members: int
    """The number of members who signed up, excluding those on the waiting list."""
    signed_up_prospects: int
    """The number of prospects who signed up, excluding those on the waiting list."""


# Publish ActivityChanged whenever a field of ActivityResponse changes, except for board meetings.
announce_changes(
    Activity,
    lambda key: ActivityChanged(activity_id=key),
    ActivityResponse,
    unless=Activity.board_only,
)
# An activity also counts as changed if a sign-up is added or deleted, or changes in one of these
# three columns of Signup.
track_changes(Activity, Signup.activity_id, "status", "member_id", "prospect_id")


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
    """The public details of an activity that anyone may attend, without its online meeting link.

    `organiser` is the unit that organises the activity. It is null if that unit is the one in the
    request, or is below it.
    """

    id: UUID
    unit: UnitCode
    kind: str
    title: str
    description: Annotated[str | None, Text(max_length=5000)]
    mode: Mode
    place: str | None
    series_id: UUID | None
    series_every: str | None
    status: Annotated[str, ChoiceField(*STATUSES)]
    stage: Literal["upcoming", "over", "cancelled"]
    picture: PublicPicture | None
    starts_at: datetime
    ends_at: datetime
    all_day: bool
    organiser: Organiser | None
    leader_is_public: bool
    partners: list[str]
    other_partners: list[str]


@dataclass(frozen=True, kw_only=True)
class OpenActivitiesQuery(Paging):
    unit: UnitCode = ROOT


@dataclass(frozen=True, kw_only=True)
class OrganiserQuery(UnitQuery):
    own: QueryBool = False
    """Leave out the units below `unit`."""


@dataclass(frozen=True, kw_only=True)
class ActivitiesExportQuery(DaysQuery, OrganiserQuery):
    stage: Annotated[str | None, ChoiceField(*STAGES)] = None
    """Filters by stage. A planned activity is `upcoming` until it ends, and then `unreported`."""
    kind: KindWord | None = None
    """Only activities of this kind."""
    status: Annotated[str | None, ChoiceField(*STATUSES)] = None
    """Only activities with this status."""


@dataclass(frozen=True, kw_only=True)
class ActivitiesQuery(ActivitiesExportQuery, Paging):
    series_id: UUID | None = None
    """Only the activities in this series."""


@dataclass(frozen=True, kw_only=True)
class ChangedDetails:
    title: Annotated[str, ImpersonalText()] = UNSET
    """The name that participants see."""
    description: Description | None = UNSET
    """The activity's agenda, with its speakers and their subjects."""
    mode: Mode = UNSET
    """Whether people take part in person, online or in both ways."""
    place: Annotated[str | None, ImpersonalText()] = UNSET
    """Where it is held. A remote activity has no place."""
    link: Link | None = UNSET
    """The URL of the online meeting. Required for remote and hybrid activities."""
    starts_at: Time = UNSET
    """When the activity starts. An all-day activity starts and ends at local midnight."""
    ends_at: Time = UNSET
    """When it ends, at most 14 days after the start."""
    open: bool = UNSET
    """Whether the public may attend. Members-only kinds of activity are never public."""
    closed_reason: Annotated[str | None, ImpersonalText()] = UNSET
    """Why the activity is not open to the public. Not needed if its kind is for members only."""
    capacity: Annotated[int | None, StrictInt(1, MAX_SEATS)] = UNSET
    """The number of seats. Remote participants in a hybrid activity do not take a seat."""
    entry_id: UUID | None = UNSET
    """The item in an annual plan (a list of activities to hold) that this activity fulfils."""
    leader_id: UUID | None = UNSET
    """The member to ask to lead: one from the unit, or a public office holder who offers to."""
    partners: Partners = UNSET
    """The partner organisations that take part, chosen from the list in the party's programme."""
    earlier_partners: Partners | None = None
    """The `partners` that you read. With it, only your additions and removals are applied."""
    other_partners: OtherPartners = UNSET
    """The names of participating organisations that are not in the party's list of partners."""
    areas: Areas = UNSET
    """The ids of the areas to assign to volunteers, if this is a door-knocking activity."""
    campaign_id: UUID | None = UNSET
    """The campaign that the visits count towards, if this is a door-knocking activity."""


@dataclass(frozen=True, kw_only=True)
class ActivityChange(ChangedDetails, Revised):
    pass


@dataclass(frozen=True, kw_only=True)
class Cancellation:
    reason: Annotated[str, ChoiceField(*CANCEL_REASONS)]
    """Why it is cancelled. With `mistake`, the activity is omitted from lists by `stage`."""


@dataclass(frozen=True, kw_only=True)
class ActivityCancelRequest(Cancellation, Revised):
    pass


@dataclass(frozen=True, kw_only=True)
class AttendanceRequest:
    """The attendance to record for an activity."""

    member_ids: Annotated[list[UUID], Length(max=MAX_MEMBERS)] = field(default_factory=list)
    """The ids of members to add to the attendees."""
    prospect_ids: Annotated[list[UUID], Length(max=MAX_MEMBERS)] = field(default_factory=list)
    """The ids of prospects to add to the attendees."""
    absent: Annotated[list[UUID], Length(max=MAX_MEMBERS)] = field(default_factory=list)
    """The ids of members and prospects to remove from the attendees."""
    guests: Annotated[int | None, StrictInt(0, MAX_GUESTS)] = None
    """The total number of guests, including prospects. It replaces the previous number."""
    signatures: Annotated[int | None, StrictInt(0, MAX_SIGNATURES)] = None
    """The number of signatures collected, if the activity is a petition."""
    held_on: Annotated[date | None, IsoDate(FIRST_DAY)] = None
    """The day on which a multi-day activity counts as held. Defaults to its first day."""
    version: Annotated[int | None, StrictInt(1)] = None
    """The `version` that you read. With it, a newer report causes `stale_revision`."""


@dataclass(frozen=True, kw_only=True)
class AttendanceVoidRequest:
    version: Annotated[int | None, StrictInt(1)] = None
    """The `version` that you read. With it, a newer report causes `stale_revision`."""


@dataclass(frozen=True, kw_only=True)
class ActivityEvaluationRequest:
    """The parts of an evaluation to change. Null clears a part, and an omitted part is kept."""

    grade: Annotated[int | None, StrictInt(1, 5)] = UNSET
    worked: Annotated[str | None, ImpersonalText(max_length=1000)] = UNSET
    improve: Annotated[str | None, ImpersonalText(max_length=1000)] = UNSET


@dataclass(frozen=True, kw_only=True)
class ActivityRestoreRequest(Revised):
    link: Link | None = None
    """The URL of the online meeting. Required if a member hosted it, as cancelling deletes it."""
