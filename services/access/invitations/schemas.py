from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated
from uuid import UUID

from infra.core.ids import new_id
from infra.domain.organisation.held_roles import StartedData
from infra.domain.organisation.roles import OFFICER_ROLES
from infra.validation.fields import ChoiceField, NewId, QueryBool, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from services.access.invitations.models import State
from services.access.sign_in.passkeys import PasskeyOptions, PasskeySignInRequest

RoleName = Annotated[str, ChoiceField(*OFFICER_ROLES)]


@dataclass(frozen=True, kw_only=True)
class InvitationRequest:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class ResetRequest(InvitationRequest):
    id: NewId = field(default_factory=new_id)


@dataclass(frozen=True, kw_only=True)
class InvitationResponse:
    """An invitation to create a passkey, for signing in to the member's roles in `unit` and below.

    The invitation's secret token is not included, because it is only sent by mail.
    """

    member_id: UUID
    unit: UnitCode
    expires_at: datetime


@dataclass(frozen=True, kw_only=True)
class SetupInvitation(InvitationResponse):
    """An invitation to create a passkey, with the token for `<site URL>/start#i=<token>`."""

    token: str


@dataclass(frozen=True, kw_only=True)
class InvitationToken:
    token: Annotated[str, Text(max_length=100)]


@dataclass(frozen=True, kw_only=True)
class InvitationPreview(PasskeyOptions):
    """Who is invited to create a passkey, for which role, and the browser's WebAuthn options."""

    name: str
    role: RoleName
    unit: UnitCode
    unit_name: str


@dataclass(frozen=True, kw_only=True)
class AcceptRequest(InvitationToken, PasskeySignInRequest):
    pass


@dataclass(frozen=True, kw_only=True)
class HoldersQuery(UnitPageQuery):
    """Filters for listing who holds which role. `own` selects the roles in `unit` itself.

    `children` selects the roles one level down. `leaders` selects roles that may appoint officers.
    """

    own: QueryBool | None = None
    children: QueryBool | None = None
    leaders: QueryBool | None = None
    role: Annotated[str | None, ChoiceField(*OFFICER_ROLES)] = None
    wait: QueryBool = False
    """Whether to wait briefly for an appointment that was saved just now."""


@dataclass(frozen=True, kw_only=True)
class Holder:
    """A role that a member holds, and whether the member has a passkey to sign in to it.

    The `state` is `passkey` (has one), `invited` (may create one until `invited_until`), `waiting`
    (the invitation is not yet mailed), `no_address` (no e-mail address) or `uninvited`. Single
    sign-on gives access to the role in every state.
    """

    role_id: UUID
    member_id: UUID
    role: RoleName
    unit: UnitCode
    state: State
    invited_until: datetime | None


@dataclass(frozen=True, kw_only=True)
class AppointmentData(StartedData):
    uninvited: bool | None = None
