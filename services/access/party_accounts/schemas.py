from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Id, Text
from infra.validation.schema import ListOf


@dataclass(frozen=True, kw_only=True)
class PostResponse:
    """A post with which the person can begin."""

    assignment_id: Annotated[UUID, Id()]
    role: Annotated[str, Text()]
    unit: Annotated[str, Text()]
    unit_name: Annotated[str, Text()]


@dataclass(frozen=True, kw_only=True)
class SignInResponse:
    """Where people sign in with their party account: at `address`, or nowhere.

    `posts` are those of the person who has just signed in.
    """

    address: Annotated[str | None, Text(allow_none=True)]
    posts: Annotated[Sequence[PostResponse], ListOf(PostResponse)]


@dataclass(frozen=True, kw_only=True)
class ProviderResponse:
    """The `url` of the provider's page, where the browser goes next."""

    url: Annotated[str, Text(high=8000)]


@dataclass(frozen=True, kw_only=True)
class PostRequest:
    """The post with which to begin, and the random `id` by which the device is known."""

    assignment_id: Annotated[UUID, Id(required=True)]
    id: Annotated[UUID, Id(required=True)]
