from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Code, Count, Day, Id, Moment, NewId, Text, Word
from infra.validation.query_strings import DaysQuery, UnitPageQuery, UnitQuery
from infra.validation.schema import UNSET, nested
from services.membership.fields import CONSENT_PERIOD, Email, Phone, text_list
from services.membership.members.events import SOURCES
from services.membership.members.schemas import UnionRequest, UnionResponse
from services.membership.personal_data.contacts import Contact
from services.membership.personal_data.unions import UnionQuery
from services.membership.prospects.models import ANSWERS, STATUSES, WISHES
from services.membership.vocabulary.filters import InterestQuery


@dataclass(frozen=True, kw_only=True)
class BirthYearRequest:
    year: Annotated[int, Count(1900, 2100, required=True)]
    consent_at: Annotated[datetime, Moment(required=True, validate=CONSENT_PERIOD)]


@dataclass(frozen=True, kw_only=True)
class ProspectRequest:
    """A person who agreed to be contacted.

    `consent_at` is the time of consent. Contact details are optional.
    """

    id: Annotated[UUID, NewId()]
    unit: Annotated[str, Code(required=True)]
    consent_at: Annotated[datetime, Moment(required=True, validate=CONSENT_PERIOD)]
    source: Annotated[str, Word(*SOURCES, required=True)]
    interests: Annotated[list[str], text_list()]
    conversation_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]
    activity_id: Annotated[UUID | None, Id(load_default=None, allow_none=True)]
    name: Annotated[str | None, Text(load_default=None, allow_none=True)]
    email: Annotated[str | None, Email(load_default=None, allow_none=True)]
    phone: Annotated[str | None, Phone(load_default=None, allow_none=True)]
    union: Annotated[UnionRequest | None, nested(UnionRequest, load_default=None, allow_none=True)]
    birth_year: Annotated[
        BirthYearRequest | None, nested(BirthYearRequest, load_default=None, allow_none=True)
    ]


@dataclass(frozen=True, kw_only=True)
class ProspectResponse:
    """A prospect, without personal data.

    `answer` is the prospect's latest reply to being asked to join. `wish` is the strongest interest
    expressed on the public form: `know_more`, `come` or `join`, in rising order.
    """

    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    status: Annotated[str, Word(*STATUSES)]
    source: Annotated[str, Word(*SOURCES)]
    consent_at: Annotated[datetime, Moment()]
    registered_on: Annotated[date, Day()]
    interests: Annotated[list[str], fields.List(Text())]
    conversation_id: Annotated[UUID | None, Id(allow_none=True)]
    activity_id: Annotated[UUID | None, Id(allow_none=True)]
    asks: Annotated[int, Count()]
    asked_on: Annotated[date | None, Day(allow_none=True)]
    last_asked_on: Annotated[date | None, Day(allow_none=True)]
    answer: Annotated[str | None, Word(*ANSWERS, allow_none=True)]
    declined_on: Annotated[date | None, Day(allow_none=True)]
    joined_on: Annotated[date | None, Day(allow_none=True)]
    wish: Annotated[str | None, Word(*WISHES, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class Wish:
    """A choice that a person made on the public page, and the day it was last submitted."""

    wish: Annotated[str, Word(*WISHES)]
    activity_id: Annotated[UUID | None, Id(allow_none=True)]
    sent_on: Annotated[date, Day()]


@dataclass(frozen=True, kw_only=True)
class ListedProspect(ProspectResponse):
    """A prospect in a list.

    `wishes` lists all choices they made on the public page, with `join` first.
    """

    wishes: Annotated[list[Wish], fields.List(nested(Wish))]
    contact: Contact = UNSET


@dataclass(frozen=True, kw_only=True)
class BirthYearResponse:
    year: Annotated[int, Count()]
    consent_at: Annotated[datetime, Moment()]


@dataclass(frozen=True, kw_only=True)
class ProspectPersonResponse:
    name: Annotated[str | None, Text(allow_none=True)]
    email: Annotated[str | None, Text(allow_none=True)]
    phone: Annotated[str | None, Text(allow_none=True)]
    union: Annotated[UnionResponse | None, nested(UnionResponse, allow_none=True)]
    birth_year: Annotated[BirthYearResponse | None, nested(BirthYearResponse, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class ShownProspectResponse(ProspectResponse):
    """A person's record, optionally with personal data.

    `personal` requires the `X-Purpose` header and the `membership:personal` scope.
    """

    personal: Annotated[ProspectPersonResponse, nested(ProspectPersonResponse)]


@dataclass(frozen=True, kw_only=True)
class ProspectsQuery(UnitPageQuery, InterestQuery, UnionQuery):
    """Filters for the prospect list.

    Without `status`, the list contains the prospects who have neither joined nor declined.
    """

    status: Annotated[str | None, Word(*STATUSES, load_default=None)]
    source: Annotated[str | None, Word(*SOURCES, load_default=None)]


@dataclass(frozen=True, kw_only=True)
class AskRequest:
    """One occasion on which a prospect was asked to join.

    `by` is an opaque reference to the person who asked.
    """

    id: Annotated[UUID, NewId()]
    asked_on: Annotated[date, Day(required=True)]
    by: Annotated[str, Text(high=64, required=True)]
    answer: Annotated[str | None, Word(*ANSWERS, load_default=None, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class AskResponse:
    id: Annotated[UUID, Id()]
    prospect_id: Annotated[UUID, Id()]
    asked_on: Annotated[date, Day()]
    by: Annotated[str, Text()]
    answer: Annotated[str | None, Word(*ANSWERS, allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class DeclineRequest:
    declined_on: Annotated[date, Day(required=True)]


@dataclass(frozen=True, kw_only=True)
class FunnelQuery(DaysQuery, UnitQuery):
    """Selects the prospects registered during a period, in a unit and its sub-units."""


@dataclass(frozen=True, kw_only=True)
class FunnelSource:
    """Funnel counts for one source. `days_to_ask` and `days_to_join` are medians."""

    source: Annotated[str, Word(*SOURCES)]
    prospects: Annotated[int, Count()]
    asked: Annotated[int, Count()]
    joined: Annotated[int, Count()]
    declined: Annotated[int, Count()]
    days_to_ask: Annotated[float | None, fields.Float(allow_none=True)]
    days_to_join: Annotated[float | None, fields.Float(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class FunnelRemainder:
    """Funnel counts for a group of prospects. `askers` is the number of distinct recruiters."""

    prospects: Annotated[int, Count()]
    asked: Annotated[int, Count()]
    joined: Annotated[int, Count()]
    declined: Annotated[int, Count()]
    not_yet_asked: Annotated[int, Count()]
    askers: Annotated[int, Count()]


@dataclass(frozen=True, kw_only=True)
class FunnelChild(FunnelRemainder):
    """Funnel counts for one child unit, including its sub-units."""

    unit: Annotated[str, Code()]
    name: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class FunnelResponse:
    """A unit's recruitment funnel, by source and by child unit.

    `remainder` counts the prospects that belong to no child unit.
    """

    unit: Annotated[str, Code()]
    sources: Annotated[list[FunnelSource], fields.List(nested(FunnelSource))]
    children: Annotated[list[FunnelChild], fields.List(nested(FunnelChild))]
    remainder: Annotated[FunnelRemainder, nested(FunnelRemainder)]
