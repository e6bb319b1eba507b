from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Id, Text
from infra.validation.schema import ListOf


@dataclass(frozen=True, kw_only=True)
class PostResponse:
    """A post that the signed-in user can start a session for."""

    assignment_id: Annotated[UUID, Id()]
    role: Annotated[str, Text()]
    unit: Annotated[str, Text()]
    unit_name: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class SignInResponse:
    """The site `address` for party account sign-in, or null if it is not configured.

    `posts` lists the posts of the user who has just signed in.
    """

    address: Annotated[str | None, Text(allow_none=True)]
    posts: Annotated[Sequence[PostResponse], ListOf(PostResponse)]


@dataclass(frozen=True, kw_only=True)
class ProviderResponse:
    """The `url` of the provider's sign-in page, which the browser should open next."""

    url: Annotated[str, Text(high=8000)]


@dataclass(frozen=True, kw_only=True)
class PostRequest:
    """The post to start a session for, and the random `id` that identifies the device."""

    assignment_id: Annotated[UUID, Id(required=True)]
    id: Annotated[UUID, Id(required=True)]
