from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import Count, NewId, Text, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.joining.prospects.models import ANSWERS, STATUSES, WISHES
from services.membership.member_record.events import SOURCES
from services.membership.member_record.formats import CONSENT_PERIOD, Email, Phone, VocabularyWords
from services.membership.member_record.member import Revised, UnionRequest, check_any_field
from services.membership.member_record.queries import UnionQuery
from services.membership.member_record.views import ContactResponse
from services.membership.member_record.vocabulary import InterestQuery


@dataclass(frozen=True, kw_only=True)
class BirthYearRequest:
    year: Annotated[int, Count(1900, 2100)]
    consent_at: Annotated[datetime, CONSENT_PERIOD]


@dataclass(frozen=True, kw_only=True)
class ProspectRequest:
    """A person who agreed to be contacted.

    `consent_at` is the time of consent. Contact details are optional.
    """

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    consent_at: Annotated[datetime, CONSENT_PERIOD]
    source: Annotated[str, Word(*SOURCES)]
    interests: VocabularyWords = field(default_factory=list)
    conversation_id: UUID | None = None
    activity_id: UUID | None = None
    name: str | None = None
    email: Email | None = None
    phone: Phone | None = None
    union: UnionRequest | None = None
    birth_year: BirthYearRequest | None = None


@dataclass(frozen=True, kw_only=True)
class ProspectResponse:
    """A prospect, without personal data.

    `answer` is the prospect's latest reply to being asked to join. `wish` is the strongest interest
    expressed on the public form: `know_more`, `come` or `join`, in rising order.
    """

    id: UUID
    unit: UnitCode
    status: Annotated[str, Word(*STATUSES)]
    source: Annotated[str, Word(*SOURCES)]
    consent_at: datetime
    registered_on: date
    interests: list[str]
    conversation_id: UUID | None
    activity_id: UUID | None
    asks: int
    asked_on: date | None
    last_asked_on: date | None
    answer: Annotated[str | None, Word(*ANSWERS)]
    declined_on: date | None
    joined_on: date | None
    wish: Annotated[str | None, Word(*WISHES)]


@dataclass(frozen=True, kw_only=True)
class ProspectPatch(Revised):
    """Changes to a prospect. Null removes a value, and omitted fields stay unchanged.

    `revision` is that of the prospect's profile.
    """

    name: str | None = UNSET
    email: Email | None = UNSET
    phone: Phone | None = UNSET
    interests: VocabularyWords = UNSET

    def __post_init__(self) -> None:
        check_any_field(self)


@dataclass(frozen=True, kw_only=True)
class ChangedProspect(ProspectResponse):
    revision: str


@dataclass(frozen=True, kw_only=True)
class Wish:
    """A choice that a person made on the public page, and the day it was last submitted."""

    wish: Annotated[str, Word(*WISHES)]
    activity_id: UUID | None
    sent_on: date


@dataclass(frozen=True, kw_only=True)
class ListedProspect(ProspectResponse):
    """A prospect in a list.

    `wishes` lists all choices they made on the public page, with `join` first.
    """

    wishes: list[Wish]
    contact: ContactResponse = UNSET


@dataclass(frozen=True, kw_only=True)
class ProspectsQuery(UnitPageQuery, InterestQuery, UnionQuery):
    """Filters for the prospect list.

    Without `status`, the list contains the prospects who have neither joined nor declined.
    """

    status: Annotated[str | None, Word(*STATUSES)] = None
    source: Annotated[str | None, Word(*SOURCES)] = None


@dataclass(frozen=True, kw_only=True)
class AskRequest:
    """One occasion on which a prospect was asked to join.

    `by` is an opaque reference to the person who asked.
    """

    id: NewId = field(default_factory=new_id)
    asked_on: date
    by: Annotated[str, Text(high=64)]
    answer: Annotated[str | None, Word(*ANSWERS)] = None


@dataclass(frozen=True, kw_only=True)
class AskResponse:
    id: UUID
    prospect_id: UUID
    asked_on: date
    by: str
    answer: Annotated[str | None, Word(*ANSWERS)]
