"""Revokes access tokens, and a person's secret links, on an event from the access service.

An access token is valid until it expires, so the access service publishes an event when somebody
must lose access sooner, for example because their role has ended. A service with the feature mixin
`TokenRevocations` stores whose tokens were revoked and when, and refuses those issued earlier. Once
all such tokens have expired, the record is no longer needed.

A volunteer's phone may be closing its page, and then cannot renew its token. Its revoked token is
therefore refused only where a route calls `check_phone_token`, and can still deliver reports.
Only if an officer has voided its reports is the token refused everywhere.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from uuid import UUID

from sqlalchemy import LargeBinary, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Unauthorized
from infra.database import AdvisoryLock, Base, Database, UtcDateTime, advisory_lock
from infra.database.change_log import IS_SIDE_EFFECT
from infra.database.clock_leaps import misdated_condition, trusted_now
from infra.events.event import Event
from infra.localisation import clock
from infra.security.caller import Caller
from infra.security.link_tokens import digest
from infra.security.scopes import STABLE_ONLY
from infra.service.base import Service
from infra.service.event_handlers import event_handler
from infra.validation.fields import UnitCode

MAX_TOKEN_USE = timedelta(minutes=2)
"""How long a revoked access token could still be in use: its lifetime plus one request."""

MAX_PHONE_TOKEN_USE = timedelta(minutes=12)
"""The same for the token of a volunteer's phone, which has the longest lifetime."""


class TokenRevocation(Base):
    """A record that a person's or a system's access tokens issued before a time are revoked."""

    __tablename__ = "token_revocation"
    __table_args__ = ({"info": {IS_SIDE_EFFECT: True}},)

    # A hash of the tokens' subject, which names a member, a connection or a phone.
    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    issued_before: Mapped[datetime] = mapped_column(UtcDateTime, primary_key=True)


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
                _check_token(session, caller)
        elif caller.session is not None:
            with database.read_only() as session:
                check_phone_not_voided(session, caller)

    @event_handler("access", "tokens_revoked")
    def revoke_tokens(self, session: Session, events: list[Event[RevokedTokens]]) -> None:
        revocations = [event.data for event in events]
        subjects_and_times = [
            (str(revoked.member_id), revoked.revoked_at) for revoked in revocations
        ]
        _store(session, subjects_and_times)
        self.revoke_link_tokens(session, revocations)

    @event_handler("access", "connection_tokens_revoked")
    def revoke_connection_tokens(
        self, session: Session, events: list[Event[RevokedConnectionTokens]]
    ) -> None:
        subjects_and_times = [(event.data.name, event.data.revoked_at) for event in events]
        _store(session, subjects_and_times)

    def revoke_link_tokens(self, session: Session, revocations: Sequence[RevokedTokens]) -> None:
        """A hook for a service to revoke the secret URLs that it issued, such as calendar links."""


def check_may_create_link_token(session: Session, caller: Caller) -> None:
    """Raise Unauthorized if the caller is a person whose access token has been revoked.

    Call this in the transaction that creates a secret link. Its lock makes a revocation wait for
    the commit. Otherwise the revocation could run in between, and miss the uncommitted link.
    """
    advisory_lock(session, AdvisoryLock.TOKEN_REVOCATIONS, shared=True)
    if caller.person is not None:
        _check_token(session, caller)


def revoke_phone_tokens(
    session: Session, subjects: Collection[str], *, are_voided: bool = False
) -> None:
    """Make `check_phone_token` refuse these phones' present tokens. Call it before other locks.

    If the phones' reports `are_voided`, every route refuses the tokens.
    """
    now = clock.now()
    keys = {_phone_key(subject) for subject in subjects}
    if are_voided:
        keys |= {_voided_phone_key(subject) for subject in subjects}
    _store(session, [(key, now) for key in keys])
    # Keep one record for each phone, so that repeating a request adds nothing.
    digests = [digest(key) for key in keys]
    of_phones = delete(TokenRevocation).where(TokenRevocation.digest.in_(digests))
    session.execute(of_phones.where(TokenRevocation.issued_before < now))


def check_phone_token(session: Session, caller: Caller) -> None:
    """Raise Unauthorized if the phone's token has been revoked. Call it before other locks.

    Its lock makes a revocation wait for the commit, and so see what this transaction has written.
    """
    advisory_lock(session, AdvisoryLock.TOKEN_REVOCATIONS, shared=True)
    if is_phone_token_revoked(session, caller):
        raise Unauthorized("The phone's access may have ended. Use a new token.")


def check_phone_not_voided(session: Session, caller: Caller) -> None:
    """Raise Unauthorized if the phone was withdrawn, and its reports voided, after its token."""
    if _is_revoked(session, _voided_phone_key(caller.subject), caller.issued):
        raise Unauthorized("The phone's reports were voided. Use a new token.")


def is_phone_token_revoked(session: Session, caller: Caller) -> bool:
    return _is_revoked(session, _phone_key(caller.subject), caller.issued)


def _phone_key(subject: str) -> str:
    # The prefix keeps a request that names a member as a phone from revoking the member's tokens.
    return f"phone {subject}"


def _voided_phone_key(subject: str) -> str:
    return f"voided phone {subject}"


def _store(session: Session, revocations: Iterable[tuple[str, datetime]]) -> None:
    """Store revocations, given as (the tokens' subject, time), and delete outdated ones."""
    advisory_lock(session, AdvisoryLock.TOKEN_REVOCATIONS)
    outdated_condition = TokenRevocation.issued_before < trusted_now(session) - MAX_PHONE_TOKEN_USE
    session.execute(delete(TokenRevocation).where(outdated_condition))
    for subject, revoked_at in revocations:
        session.merge(TokenRevocation(digest=digest(subject), issued_before=revoked_at))


def _is_revoked(session: Session, subject: str, issued: float) -> bool:
    revoked_condition = exists().where(
        TokenRevocation.digest == digest(subject),
        TokenRevocation.issued_before > datetime.fromtimestamp(issued, UTC),
        ~misdated_condition(TokenRevocation.issued_before),
    )
    return bool(session.scalar(select(revoked_condition)))


def _check_token(session: Session, caller: Caller) -> None:
    if _is_revoked(session, caller.subject, caller.issued):
        if caller.person is None:
            raise Unauthorized("The connection's tokens were revoked. Ask for a new token.")
        raise Unauthorized("Your session or one of your roles has ended. Use a new token.")
