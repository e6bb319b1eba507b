from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import validate

from infra.organisation.tree import ROOT
from infra.validation.fields import Code, Count, Day, Flag, Id, Items, Moment, NewId, Text, Word
from infra.validation.query_strings import DaysQuery, Paging, UnitQuery
from infra.validation.schema import UNSET, nested
from services.campaign.activities.events import KIND_PATTERN, MAX_GUESTS, MAX_KIND_LENGTH, MODES
from services.campaign.activities.models import CANCEL_REASONS, LEADER_GROUPS, PARTNERS, STATUSES
from services.campaign.fields import FIRST_DAY, FIRST_INSTANT, ImpersonalText

MAX_MEMBERS = 1000
MAX_PLACES = 100_000
MAX_OTHER_PARTNERS = 20
MAX_AREAS = 100
MAX_SIGNATURES = 10_000_000
LAST_INSTANT = datetime(2100, 1, 1, tzinfo=UTC)


class KindWord(Text):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(high=MAX_KIND_LENGTH, **kwargs)
        pattern = KIND_PATTERN.replace("$", r"\Z")
        message = "Write words in small letters, a to z, joined by _."
        self.validators.append(validate.Regexp(pattern, error=message))


class Time(Moment):
    def __init__(self, **kwargs: Any) -> None:
        bounds = validate.Range(FIRST_INSTANT, LAST_INSTANT, error="Not between 2015 and 2099.")
        super().__init__(validate=bounds, **kwargs)


class Link(ImpersonalText):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(high=500, **kwargs)
        self.validators.append(validate.URL(schemes={"https"}, error="Not an https:// address."))


class Description(ImpersonalText):
    """The activity's programme, with its speakers and their subjects."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(high=5000, **kwargs)


@dataclass(frozen=True, kw_only=True)
class ActivityLeader:
    group: Annotated[str, Word(*LEADER_GROUPS, required=True)]


class Partners(Items):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(Word(*PARTNERS), len(PARTNERS), distinct=True, **kwargs)


class OtherPartners(Items):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(ImpersonalText(high=100), MAX_OTHER_PARTNERS, distinct=True, **kwargs)


class Areas(Items):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(Id(), MAX_AREAS, distinct=True, **kwargs)


@dataclass(frozen=True, kw_only=True)
class ActivityRequest:
    """A request to plan an activity.

    Activities are open to the public, except decision meetings and those with a `closed_reason`.

    Sign-ups beyond `limit` go on a waiting list. For a hybrid activity, the limit applies only to
    in-person participants.
    """

    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    kind: Annotated[str, KindWord(required=True)]
    title: Annotated[str, ImpersonalText(required=True)]
    description: Annotated[str | None, Description(load_default=None)]
    mode: Annotated[str, Word(*MODES, required=True)]
    place: Annotated[str | None, ImpersonalText(load_default=None)]
    link: Annotated[str | None, Link(load_default=None)]
    starts_at: Annotated[datetime, Time(required=True)]
    ends_at: Annotated[datetime, Time(required=True)]
    open: Annotated[bool | None, Flag(load_default=None)]
    closed_reason: Annotated[str | None, ImpersonalText(load_default=None)]
    limit: Annotated[int | None, Count(1, MAX_PLACES, load_default=None)]
    entry_id: Annotated[UUID | None, Id(load_default=None)]
    leader: Annotated[ActivityLeader | None, nested(ActivityLeader, load_default=None)]
    partners: Annotated[list[str], Partners(load_default=list)]
    other_partners: Annotated[list[str], OtherPartners(load_default=list)]
    areas: Annotated[list[UUID], Areas(load_default=list)]
    campaign_id: Annotated[UUID | None, Id(load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ActivityResponse(ActivityRequest):
    id: Annotated[UUID, Id()]
    activity_id: Annotated[UUID, Id(attribute="id", dump_only=True)]
    held_on: Annotated[date, Day()]
    open: Annotated[bool, Flag()]
    status: Annotated[str, Word(*STATUSES)]
    cancel_reason: Annotated[str | None, Text(allow_none=True)]
    members: Annotated[int, Count()]
    guests: Annotated[int, Count()]
    signatures: Annotated[int | None, Count(allow_none=True)]
    grade: Annotated[int | None, Count(1, 5, allow_none=True)]
    worked: Annotated[str | None, Text(high=1000, allow_none=True)]
    improve: Annotated[str | None, Text(high=1000, allow_none=True)]
    version: Annotated[int, Count(1)]


@dataclass(frozen=True, kw_only=True)
class ListedActivity(ActivityResponse):
    """An activity with its member and prospect sign-up counts, excluding the waiting list."""

    signed_up_members: Annotated[int, Count()]
    signed_up_prospects: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class Organiser:
    name: Annotated[str, Text()]
    kind: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class OpenActivity:
    """The public details of an open activity. The meeting link is only given on sign-up.

    `organiser` is the unit that organises the activity. The field is null for activities of the
    queried unit and the units below it.
    """

    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    kind: Annotated[str, Text()]
    title: Annotated[str, Text()]
    description: Annotated[str | None, Text(high=5000, allow_none=True)]
    mode: Annotated[str, Word(*MODES)]
    place: Annotated[str | None, Text(allow_none=True)]
    starts_at: Annotated[datetime, Moment()]
    ends_at: Annotated[datetime, Moment()]
    organiser: Annotated[Organiser | None, nested(Organiser, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class OpenActivitiesQuery(Paging):
    unit: Annotated[str, Code(load_default=ROOT)]


@dataclass(frozen=True, kw_only=True)
class ActivitiesExportQuery(DaysQuery, UnitQuery):
    kind: Annotated[str | None, KindWord(load_default=None)]
    status: Annotated[str | None, Word(*STATUSES, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ActivitiesQuery(ActivitiesExportQuery, Paging):
    pass


@dataclass(frozen=True, kw_only=True)
class ActivityChange:
    title: Annotated[str, ImpersonalText()] = UNSET
    description: Annotated[str | None, Description(allow_none=True)] = UNSET
    mode: Annotated[str, Word(*MODES)] = UNSET
    place: Annotated[str | None, ImpersonalText(allow_none=True)] = UNSET
    link: Annotated[str | None, Link(allow_none=True)] = UNSET
    starts_at: Annotated[datetime, Time()] = UNSET
    ends_at: Annotated[datetime, Time()] = UNSET
    open: Annotated[bool, Flag()] = UNSET
    closed_reason: Annotated[str | None, ImpersonalText(allow_none=True)] = UNSET
    limit: Annotated[int | None, Count(1, MAX_PLACES, allow_none=True)] = UNSET
    entry_id: Annotated[UUID | None, Id(allow_none=True)] = UNSET
    leader: Annotated[ActivityLeader | None, nested(ActivityLeader, allow_none=True)] = UNSET
    partners: Annotated[list[str], Partners()] = UNSET
    other_partners: Annotated[list[str], OtherPartners()] = UNSET
    areas: Annotated[list[UUID], Areas()] = UNSET
    campaign_id: Annotated[UUID | None, Id(allow_none=True)] = UNSET


@dataclass(frozen=True, kw_only=True)
class ActivityCancelRequest:
    reason: Annotated[str, Word(*CANCEL_REASONS, required=True)]


@dataclass(frozen=True, kw_only=True)
class AttendanceRequest:
    """The attendance to record for an activity.

    The people listed in `members` and `prospects` are added to the attendees already recorded.
    `guests` is the total number of guests, including prospects, and replaces the previous number.
    `signatures` is the number of people who signed a petition.
    """

    members: Annotated[list[UUID], Items(Id(), MAX_MEMBERS, load_default=list)]
    prospects: Annotated[list[UUID], Items(Id(), MAX_MEMBERS, load_default=list)]
    guests: Annotated[int | None, Count(0, MAX_GUESTS, load_default=None)]
    signatures: Annotated[int | None, Count(0, MAX_SIGNATURES, load_default=None)]
    held_on: Annotated[date | None, Day(FIRST_DAY, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ActivityEvaluationRequest:
    grade: Annotated[int, Count(1, 5, required=True)]
    worked: Annotated[str | None, ImpersonalText(high=1000, load_default=None)]
    improve: Annotated[str | None, ImpersonalText(high=1000, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class ActivityKindRequest:
    word: Annotated[str, KindWord(required=True)]
    label: Annotated[str, ImpersonalText(high=100, required=True)]
