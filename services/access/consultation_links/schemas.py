from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Id, Items, Text
from infra.validation.schema import nested

MAX_LINKS = 1000


@dataclass(frozen=True, kw_only=True)
class ConsultationLinksRequest:
    """The members to create consultation links for, up to 1,000 per request."""

    consultation_id: Annotated[UUID, Id(required=True)]
    member_ids: Annotated[list[UUID], Items(Id(), MAX_LINKS, 1, distinct=True, required=True)]


@dataclass(frozen=True, kw_only=True)
class MemberKey:
    """A member's link key. The link is the site's URL plus `/svara#r=` and the key."""

    member_id: Annotated[UUID, Id()]
    key: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class ConsultationLinksResponse:
    """The new links. Their keys cannot be retrieved again later."""

    links: Annotated[list[MemberKey], fields.List(nested(MemberKey))]


@dataclass(frozen=True, kw_only=True)
class KeyRequest:
    key: Annotated[str, Text(high=100, required=True)]


@dataclass(frozen=True, kw_only=True)
class AnswerTokenResponse:
    """A ten-minute token that lets the member read and answer this consultation."""

    consultation_id: Annotated[UUID, Id()]
    token: Annotated[str, Text(high=8000)]
