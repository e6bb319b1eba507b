from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.core.ids import new_id
from infra.domain.person_references import PersonReference
from infra.domain.revisions import Revised
from infra.programme.vocabulary import SOURCES
from infra.validation.fields import ChoiceField, NewId, StrictInt, UnitCode
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.joining.prospects.models import ANSWERS, STATUSES, WISHES
from services.membership.member_details.contact_flags import WithMailOptOut
from services.membership.member_details.formats import CONSENT_PERIOD, Email, Phone, VocabularyWords
from services.membership.member_details.queries import UnionQuery
from services.membership.member_details.schemas import UnionRequest, check_any_field
from services.membership.member_details.views import ContactResponse
from services.membership.member_details.vocabulary import InterestQuery


@dataclass(frozen=True, kw_only=True)
class BirthYearRequest:
    year: Annotated[int, StrictInt(1900, 2100)]
    """The year of birth."""
    consent_at: Annotated[datetime, CONSENT_PERIOD]
    """When the person agreed to let the party store their year of birth."""


@dataclass(frozen=True, kw_only=True)
class ProspectRequest:
    """A person who agreed to be contacted. Contact details are optional."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    consent_at: Annotated[datetime, CONSENT_PERIOD]
    """When the person agreed to let the party store their details."""
    source: Annotated[str, ChoiceField(*SOURCES)]
    """How the person came to the party."""
    interests: VocabularyWords = field(default_factory=list)
    """Interests from `GET /vocabulary`."""
    conversation_id: UUID | None = None
    activity_id: UUID | None = None
    name: str | None = None
    """The person's full name."""
    email: Email | None = None
    """The e-mail address."""
    phone: Phone | None = None
    """The telephone number. Without a country code, it is a number in the party's country."""
    union: UnionRequest | None = None
    """The person's trade union membership, which may be stored only with their consent."""
    birth_year: BirthYearRequest | None = None
    """The year of birth, which needs its own consent."""


@dataclass(frozen=True, kw_only=True)
class ProspectResponse:
    """A prospect, without personal data."""

    id: UUID
    unit: UnitCode
    status: Annotated[str, ChoiceField(*STATUSES)]
    """How far the prospect has come towards joining."""
    source: Annotated[str, ChoiceField(*SOURCES)]
    """How the person came to the party."""
    consent_at: datetime | None
    """When the person agreed to let the party store their details. Null after an erasure."""
    registered_on: date
    """The day on which the prospect first agreed to be contacted."""
    interests: list[str]
    """Interests from `GET /vocabulary`."""
    conversation_id: UUID | None
    activity_id: UUID | None
    asks: int
    """How many times the prospect was asked to join."""
    asked_on: date | None
    """The day on which the prospect was first asked to join."""
    last_asked_on: date | None
    """The day on which the prospect was last asked to join."""
    answer: Annotated[str | None, ChoiceField(*ANSWERS)]
    """The prospect's latest answer when asked to join."""
    declined_on: date | None
    """The day on which the prospect declined to join."""
    joined_on: date | None
    """The first day of the membership."""
    wish: Annotated[str | None, ChoiceField(*WISHES)]
    """The prospect's strongest choice on the public form: `know_more` < `come` < `join`."""


@dataclass(frozen=True, kw_only=True)
class ProspectPatch(Revised):
    """Changes to a prospect. Null removes a value, and omitted fields stay unchanged.

    Send the `revision` that you read in the prospect's profile, to detect concurrent changes.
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
    """What a person asked for on the public form (to know more, come or join), and when."""

    wish: Annotated[str, ChoiceField(*WISHES)]
    """What the person asked for."""
    activity_id: UUID | None
    sent_on: date
    """The day on which the person last made this choice on the public form."""


@dataclass(frozen=True, kw_only=True)
class ListedProspect(WithMailOptOut, ProspectResponse):
    """A prospect in a list."""

    wishes: list[Wish]
    """The prospect's choices on the public form, such as `know_more`, with `join` first."""
    contact: ContactResponse = UNSET
    """Contact details. They need `X-Purpose` and the scope `membership:contacts`."""


@dataclass(frozen=True, kw_only=True)
class ProspectsQuery(UnitPageQuery, InterestQuery, UnionQuery):
    status: Annotated[str | None, ChoiceField(*STATUSES)] = None
    """Only prospects with this status. By default, those who have neither joined nor declined."""
    source: Annotated[str | None, ChoiceField(*SOURCES)] = None
    """Only prospects from this source."""


@dataclass(frozen=True, kw_only=True)
class AskRequest:
    """One occasion on which a prospect was asked to join.

    `by` identifies the person who asked.
    """

    id: NewId = field(default_factory=new_id)
    asked_on: date
    by: Annotated[str, PersonReference()]
    answer: Annotated[str | None, ChoiceField(*ANSWERS)] = None


@dataclass(frozen=True, kw_only=True)
class ReplacingAskRequest(AskRequest):
    """An ask. `replaces` is the id of an earlier ask that it corrects, which is then voided."""

    replaces: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class AskResponse:
    id: UUID
    prospect_id: UUID
    asked_on: date
    by: str
    answer: Annotated[str | None, ChoiceField(*ANSWERS)]
