from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.validation.fields import Text, check_distinct

MAX_LINKS = 1000


@dataclass(frozen=True, kw_only=True)
class ConsultationLinksRequest:
    """The members to create consultation links for, up to 1,000 per request."""

    consultation_id: UUID
    member_ids: Annotated[list[UUID], Length(1, MAX_LINKS), check_distinct]


@dataclass(frozen=True, kw_only=True)
class MemberKey:
    """A member's link key. The link is the site's URL plus `/svara#r=` and the key."""

    member_id: UUID
    key: str


@dataclass(frozen=True, kw_only=True)
class ConsultationLinksResponse:
    """The new links. Their keys cannot be retrieved again later."""

    links: list[MemberKey]


@dataclass(frozen=True, kw_only=True)
class KeyRequest:
    key: Annotated[str, Text(high=100)]


@dataclass(frozen=True, kw_only=True)
class AnswerTokenResponse:
    """A ten-minute token that lets the member read and answer this consultation."""

    consultation_id: UUID
    token: Annotated[str, Text(high=8000)]
