"""Revokes subscribers' feed tokens. A revocation applies to all replicas without a restart."""

from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from typing import Annotated

import structlog
from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra import clock
from infra.database import Base, Database, Instant, upsert_all
from infra.errors import Unauthorized, invalid
from infra.http import route
from infra.rabbitmq import users
from infra.security.caller import Caller
from infra.validation.fields import Text

log = structlog.get_logger(__name__)

MAX_CLOCK_SKEW = timedelta(minutes=5)


class FeedRevocation(Base):
    __tablename__ = "feed_revocation"

    subscriber: Mapped[str] = mapped_column(String(64), primary_key=True)
    issued_before: Mapped[datetime] = mapped_column(Instant)


@dataclass(frozen=True, kw_only=True)
class RevokedTokens:
    """Selects the tokens to revoke for one subscriber.

    A token is revoked if its `iat` claim is earlier than `issued_before`.
    """

    subscriber: Annotated[str, Text(1, 64)]
    issued_before: datetime


class FeedRevocationRoutes:
    database: Database

    @route("POST", "/events/revoke", "ops")
    def revoke_feed_tokens(self, body: RevokedTokens) -> RevokedTokens:
        """Revoke a subscriber's older feed tokens. Replaces any previous revocation."""
        if body.issued_before > clock.now() + MAX_CLOCK_SKEW:
            raise invalid("issued_before", "The time is in the future. Check your machine's clock.")
        with self.database.transaction() as session:
            upsert_all(session, FeedRevocation, [asdict(body)], "issued_before")
        log.info("feed_tokens_revoked", subscriber=body.subscriber)
        return body


def check_not_revoked(database: Database, caller: Caller) -> None:
    """Raise Unauthorized if the caller uses a subscriber token that has been revoked."""
    if caller.scopes != {"events:read"} or not users.NAME.fullmatch(caller.subject):
        return
    with database.read_only() as session:
        revocation = session.get(FeedRevocation, caller.subject)
        if revocation and caller.issued < revocation.issued_before.timestamp():
            raise Unauthorized("The token was revoked. Ask the operator for a new one.")
