from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Code, Day, Id, QueryCount, QueryFlag, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import UNSET, nested
from services.membership.fee_calls.models import ANSWERS
from services.membership.personal_data.contacts import Contact
from services.membership.personal_data.unions import UnionQuery
from services.membership.vocabulary.filters import WordsQuery


@dataclass(frozen=True, kw_only=True)
class FeeCallRequest:
    called_on: Annotated[date, Day(required=True)]
    answer: Annotated[str, Word(*ANSWERS, required=True)]


@dataclass(frozen=True, kw_only=True)
class FeeCallResponse(FeeCallRequest):
    """A phone call to a member about their fee.

    `call_again_on` is null if the member wants to leave the party.
    """

    call_again_on: Annotated[date | None, Day(allow_none=True)]


@dataclass(frozen=True, kw_only=True)
class LapsingQuery(UnitPageQuery, WordsQuery, UnionQuery):
    """Selects members whose fee has expired or expires soon.

    `within` is the number of days to look ahead. If `to_call` is true, members whose next phone
    call is not due yet are hidden. Members who were called today are still listed.
    """

    within: Annotated[int, QueryCount(0, 366, load_default=30)]
    to_call: Annotated[bool, QueryFlag(load_default=False)]


@dataclass(frozen=True, kw_only=True)
class LapsingResponse:
    """A member whose fee is about to lapse or has lapsed.

    `call` is the latest phone call about the fee, with the member's answer.
    """

    id: Annotated[UUID, Id()]
    unit: Annotated[str, Code()]
    joined_on: Annotated[date, Day()]
    paid_until: Annotated[date, Day()]
    call: Annotated[FeeCallResponse | None, nested(FeeCallResponse, allow_none=True)]
    contact: Contact = UNSET
