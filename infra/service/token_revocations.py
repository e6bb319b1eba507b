"""Revokes access tokens, and a person's secret links, on an event from the access service.

An access token is valid until it expires, so the access service publishes an event when somebody
must lose access sooner, for example because their role has ended. A service with the feature mixin
`TokenRevocations` stores whose tokens were revoked and when, and refuses those issued earlier. Once
all such tokens have expired, the record is no longer needed.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Database
from infra.database.revoked_tokens import check_phone_not_voided, check_token, store_revocations
from infra.events.event import Event
from infra.security.caller import Caller
from infra.security.scopes import STABLE_ONLY
from infra.service.base import Service
from infra.service.event_handlers import event_handler
from infra.validation.fields import UnitCode

MAX_TOKEN_USE = timedelta(minutes=2)
"""How long a revoked access token could still be in use: its lifetime plus one request."""


@dataclass(frozen=True, kw_only=True)
class RevokedTokens:
    member_id: UUID
    revoked_at: datetime
    includes_own: bool
    """Whether links mailed to the member are revoked too, besides those created as an officer."""
    kept_units: list[UnitCode]
    """The units in which the member may still create links, and so keeps the earlier ones."""

    @property
    def made_before(self) -> datetime:
        """The cut-off time: the member's secret links that were created earlier are revoked.

        It is later than `revoked_at`, because a revoked access token can create links until this
        service receives the revocation.
        """
        return self.revoked_at + MAX_TOKEN_USE


@dataclass(frozen=True, kw_only=True)
class RevokedConnectionTokens:
    name: str
    revoked_at: datetime


class TokenRevocations(Service):
    @classmethod
    def check_caller(cls, database: Database, caller: Caller) -> None:
        # Only these tokens are refused by every route.
        is_connection = STABLE_ONLY in caller.scopes
        if caller.person is not None or is_connection:
            with database.read_only() as session:
                check_token(session, caller)
        elif caller.session is not None:
            with database.read_only() as session:
                check_phone_not_voided(session, caller)

    @event_handler("access", "tokens_revoked")
    def revoke_tokens(self, session: Session, events: list[Event[RevokedTokens]]) -> None:
        revocations = [event.data for event in events]
        subjects_and_times = [
            (str(revoked.member_id), revoked.revoked_at) for revoked in revocations
        ]
        store_revocations(session, subjects_and_times)
        self.revoke_link_tokens(session, revocations)

    @event_handler("access", "connection_tokens_revoked")
    def revoke_connection_tokens(
        self, session: Session, events: list[Event[RevokedConnectionTokens]]
    ) -> None:
        subjects_and_times = [(event.data.name, event.data.revoked_at) for event in events]
        store_revocations(session, subjects_and_times)

    def revoke_link_tokens(self, session: Session, revocations: Sequence[RevokedTokens]) -> None:
        """A hook for a service to revoke the secret URLs that it issued, such as calendar links."""
