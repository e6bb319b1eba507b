from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.ids import new_id
from infra.validation.fields import NewId, QueryCount, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.member_calls.models import ANSWERS
from services.membership.personal_data.contacts import ContactResponse
from services.membership.personal_data.unions import UnionQuery
from services.membership.vocabulary.filters import WordsQuery


@dataclass(frozen=True, kw_only=True)
class MemberCallRequest:
    id: NewId = field(default_factory=new_id)
    called_on: date
    answer: Annotated[str, Word(*ANSWERS)]


@dataclass(frozen=True, kw_only=True)
class MemberCallResponse(MemberCallRequest):
    """A phone call to a member.

    `call_again_on` is null if the member wants to leave the party.
    """

    call_again_on: date | None
    voided: bool


@dataclass(frozen=True, kw_only=True)
class LapsingQuery(UnitPageQuery, WordsQuery, UnionQuery):
    """Selects members whose fee has expired or expires soon.

    `within` is the number of days to look ahead.
    """

    within: Annotated[int, QueryCount(0, 366)] = 30


@dataclass(frozen=True, kw_only=True)
class LapsingResponse:
    """A member whose fee is about to lapse or has lapsed.

    `call` is the latest phone call since the last payment, with the member's answer.
    """

    id: UUID
    unit: UnitCode
    joined_on: date
    paid_until: date
    call: MemberCallResponse | None
    contact: ContactResponse = UNSET
