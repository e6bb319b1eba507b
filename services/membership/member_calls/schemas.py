from dataclasses import dataclass, field
from datetime import date
from typing import Annotated

from infra.ids import new_id
from infra.validation.fields import NewId, Word
from services.membership.member_calls.models import ANSWERS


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
