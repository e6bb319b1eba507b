from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.domain.organisation.roles import OFFICER_ROLES
from infra.programme.tree import KINDS
from infra.validation.fields import ChoiceField, Text, UnitCode
from services.access.sessions.models import Method


@dataclass(frozen=True, kw_only=True)
class SignInOptions:
    """The sign-in methods of this installation.

    Passkeys and single sign-on work only at the URL `address`. `has_chair` is false until `samtal
    setup` has appointed the party's first chair.
    """

    address: str
    has_single_sign_on: bool
    has_chair: bool


@dataclass(frozen=True, kw_only=True)
class SignedIn:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class PersonTokenRequest:
    """A request for an access token with the permissions of the member's roles in `unit`.

    If the member has no role there, the nearest role above is used, or else their highest role. Set
    `is_active` if the person has used the page since the previous request. That postpones the
    session's idle timeout.
    """

    unit: UnitCode | None = None
    is_active: bool = False


@dataclass(frozen=True, kw_only=True)
class HeldRoleResponse:
    """A member's role. If `is_open` is false, this session does not grant its permissions."""

    role: Annotated[str, ChoiceField(*OFFICER_ROLES)]
    unit: UnitCode
    unit_name: str
    unit_kind: Annotated[str, ChoiceField(*KINDS)]
    is_open: bool


@dataclass(frozen=True, kw_only=True)
class PersonToken:
    """An access token for 45 seconds, with the permissions of the member's roles in `unit`.

    If the session grants no role, `unit` is null and the token covers only the member's own data.
    The session expires at `ends_at`, unless it is used before. `now` is the server's time.
    """

    token: Annotated[str, Text(max_length=8000)]
    member_id: UUID
    method: Method
    is_own_device: bool
    unit: UnitCode | None
    roles: list[HeldRoleResponse]
    ends_at: datetime
    now: datetime


@dataclass(frozen=True, kw_only=True)
class OwnSession:
    """A session of the caller. `device` names the browser and operating system, if known."""

    id: UUID
    method: Method
    device: str | None
    is_current: bool
    opened_at: datetime
    used_at: datetime
    ends_at: datetime
