from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.validation.fields import Text, UnitCode

WebAuthnJson = Annotated[str, Text(high=30_000)]


@dataclass(frozen=True, kw_only=True)
class PasskeyOptions:
    """WebAuthn's options for the browser, as JSON. They work once, within 15 minutes."""

    options: WebAuthnJson


@dataclass(frozen=True, kw_only=True)
class CredentialRequest:
    """`credential` is the browser's PublicKeyCredential, as JSON."""

    credential: WebAuthnJson


@dataclass(frozen=True, kw_only=True)
class PasskeySignInRequest(CredentialRequest):
    """Unless the device is the person's own, the session ends after 30 idle minutes."""

    is_own_device: bool = False


@dataclass(frozen=True, kw_only=True)
class OwnPasskey:
    """A passkey that opens posts in the unit `reach` and below. It was created on `device`."""

    id: UUID
    reach: UnitCode
    device: str | None
    created_at: datetime
    used_at: datetime
