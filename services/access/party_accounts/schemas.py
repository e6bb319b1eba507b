from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class AccountSignInRequest:
    """Unless the device is the person's own, the session ends after 30 idle minutes."""

    is_own_device: bool = False


@dataclass(frozen=True, kw_only=True)
class ProviderResponse:
    """The `url` of the provider's sign-in page, which the browser should open next."""

    url: Annotated[str, Text(high=8000)]


@dataclass(frozen=True, kw_only=True)
class ProviderStatus:
    """`issuer` is null without party accounts. `reason` is null unless the provider is unusable."""

    issuer: str | None
    reason: str | None
