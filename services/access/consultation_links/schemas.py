from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow import fields

from infra.validation.fields import Id, Items, Text
from infra.validation.schema import nested

MAX_LINKS = 1000


@dataclass(frozen=True, kw_only=True)
class ConsultationLinksRequest:
    """The members who are asked, up to 1,000 at a time."""

    consultation_id: Annotated[UUID, Id(required=True)]
    member_ids: Annotated[list[UUID], Items(Id(), MAX_LINKS, 1, distinct=True, required=True)]


@dataclass(frozen=True, kw_only=True)
class MemberKey:
    """The link is the address of the pages with `/svara#r=` and the key."""

    member_id: Annotated[UUID, Id()]
    key: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class ConsultationLinksResponse:
    """The keys are in this response only."""

    links: Annotated[list[MemberKey], fields.List(nested(MemberKey))]


@dataclass(frozen=True, kw_only=True)
class KeyRequest:
    key: Annotated[str, Text(high=100, required=True)]


@dataclass(frozen=True, kw_only=True)
class AnswerTokenResponse:
    """A token for ten minutes, with which the member reads and answers this consultation."""

    consultation_id: Annotated[UUID, Id()]
    token: Annotated[str, Text(high=8000)]
