"""Stores and checks the revocations of access tokens. `TokenRevocations` receives them.

A volunteer's phone may be closing its page, and then cannot renew its token. Its revoked token is
therefore refused only where a route calls `check_phone_token`, and can still deliver reports.
Only if an officer has voided its reports is the token refused everywhere.
"""

from collections.abc import Collection, Iterable
from datetime import UTC, datetime, timedelta

from sqlalchemy import LargeBinary, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Unauthorized
from infra.database import AdvisoryLock, Base, UtcDateTime, advisory_lock
from infra.database.change_log import IS_SIDE_EFFECT
from infra.database.clock_leaps import misdated_condition, trusted_now
from infra.localisation import clock
from infra.security.caller import Caller
from infra.security.link_tokens import digest

MAX_PHONE_TOKEN_USE = timedelta(minutes=12)
"""How long a phone's revoked token, which has the longest lifetime, could still be in use."""


class TokenRevocation(Base):
    """A record that a person's or a system's access tokens issued before a time are revoked."""

    __tablename__ = "token_revocation"
    __table_args__ = ({"info": {IS_SIDE_EFFECT: True}},)

    # A hash of the tokens' subject, which names a member, a connection or a phone.
    digest: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    issued_before: Mapped[datetime] = mapped_column(UtcDateTime, primary_key=True)


def check_may_create_link_token(session: Session, caller: Caller) -> None:
    """Raise Unauthorized if the caller is a person whose access token has been revoked.

    Call this in the transaction that creates a secret link. Its lock makes a revocation wait for
    the commit. Otherwise the revocation could run in between, and miss the uncommitted link.
    """
    advisory_lock(session, AdvisoryLock.TOKEN_REVOCATIONS, shared=True)
    if caller.person is not None:
        check_token(session, caller)


def revoke_phone_tokens(
    session: Session, subjects: Collection[str], *, voided: Collection[str] = ()
) -> None:
    """Make `check_phone_token` refuse these phones' present tokens. Call it before other locks.

    Every route refuses the tokens of those among them whose reports are `voided`.
    """
    now = clock.now()
    keys = {_phone_key(subject) for subject in subjects}
    keys |= {_voided_phone_key(subject) for subject in voided}
    store_revocations(session, [(key, now) for key in keys])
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
    """Raise Unauthorized if the phone's token is older than the voiding of its reports."""
    if _is_revoked(session, _voided_phone_key(caller.subject), caller.issued):
        raise Unauthorized("The phone's reports were voided. Use a new token.")


def is_phone_token_revoked(session: Session, caller: Caller) -> bool:
    return _is_revoked(session, _phone_key(caller.subject), caller.issued)


def _phone_key(subject: str) -> str:
    # The prefix keeps a request that names a member as a phone from revoking the member's tokens.
    return f"phone {subject}"


def _voided_phone_key(subject: str) -> str:
    return f"voided phone {subject}"


def store_revocations(session: Session, revocations: Iterable[tuple[str, datetime]]) -> None:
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


def check_token(session: Session, caller: Caller) -> None:
    if _is_revoked(session, caller.subject, caller.issued):
        if caller.person is None:
            raise Unauthorized("The connection's tokens were revoked. Ask for a new token.")
        raise Unauthorized("Your session or one of your roles has ended. Use a new token.")
