from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import QueryCount, QueryFlag, UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET
from services.membership.fee_calls.models import ANSWERS
from services.membership.personal_data.contacts import ContactResponse
from services.membership.personal_data.unions import UnionQuery
from services.membership.vocabulary.filters import WordsQuery


@dataclass(frozen=True, kw_only=True)
class FeeCallRequest:
    called_on: date
    answer: Annotated[str, Word(*ANSWERS)]


@dataclass(frozen=True, kw_only=True)
class FeeCallResponse(FeeCallRequest):
    """A phone call to a member about their fee.

    `call_again_on` is null if the member wants to leave the party.
    """

    call_again_on: date | None


@dataclass(frozen=True, kw_only=True)
class LapsingQuery(UnitPageQuery, WordsQuery, UnionQuery):
    """Selects members whose fee has expired or expires soon.

    `within` is the number of days to look ahead. If `to_call` is true, members whose next phone
    call is not due yet are hidden. Members who were called today are still listed.
    """

    within: Annotated[int, QueryCount(0, 366)] = 30
    to_call: QueryFlag = False


@dataclass(frozen=True, kw_only=True)
class LapsingResponse:
    """A member whose fee is about to lapse or has lapsed.

    `call` is the latest phone call about the fee, with the member's answer.
    """

    id: UUID
    unit: UnitCode
    joined_on: date
    paid_until: date
    call: FeeCallResponse | None
    contact: ContactResponse = UNSET
