from dataclasses import dataclass
from datetime import date
from typing import Annotated

from infra.validation.fields import Day, Word
from services.membership.fee_calls.models import ANSWERS


@dataclass(frozen=True, kw_only=True)
class FeeCallRequest:
    called_on: Annotated[date, Day(required=True)]
    answer: Annotated[str, Word(*ANSWERS, required=True)]


@dataclass(frozen=True, kw_only=True)
class FeeCallResponse(FeeCallRequest):
    """`call_again_on` is null for members who want to leave."""

    call_again_on: Annotated[date | None, Day(allow_none=True)]
