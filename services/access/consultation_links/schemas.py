from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class KeyRequest:
    key: Annotated[str, Text(high=100)]


@dataclass(frozen=True, kw_only=True)
class AnswerTokenResponse:
    """A ten-minute token that lets the member read and answer this consultation."""

    consultation_id: UUID
    token: Annotated[str, Text(high=8000)]
