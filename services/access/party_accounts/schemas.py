from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class PostResponse:
    """An officer role that the signed-in user holds and can choose for the session."""

    assignment_id: UUID
    role: str
    unit: str
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class SignInResponse:
    """The status of party account sign-in.

    `address` is the site's URL, or null if this sign-in method is not configured. `posts` lists the
    officer roles of the user who has just signed in.
    """

    address: str | None
    posts: Sequence[PostResponse]


@dataclass(frozen=True, kw_only=True)
class ProviderResponse:
    """The `url` of the provider's sign-in page, which the browser should open next."""

    url: Annotated[str, Text(high=8000)]


@dataclass(frozen=True, kw_only=True)
class PostRequest:
    """The officer role chosen for the session, and a random `id` for the device."""

    assignment_id: UUID
    id: UUID


@dataclass(frozen=True, kw_only=True)
class ProviderStatus:
    """`issuer` is null without party accounts. `reason` is null unless the provider is unusable."""

    issuer: str | None
    reason: str | None
