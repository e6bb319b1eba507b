"""Rate limits for sign-in attempts. They are stored, so all replicas share them."""

import hmac
import math
from dataclasses import dataclass
from datetime import datetime, timedelta

from sqlalchemy import LargeBinary, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.config import Config
from infra.core.errors import TooManyRequests
from infra.database import Base, BigKey, Database, UtcDateTime, advisory_lock_by_hash
from infra.localisation import clock
from infra.security import context


class Attempt(Base):
    """An attempt that counts against a limit until `expires_at`.

    `digest` is a keyed hash of the limit's name and the client.
    """

    __tablename__ = "attempt"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    expires_at: Mapped[datetime] = mapped_column(UtcDateTime)


@dataclass(frozen=True)
class Limit:
    name: str
    attempts: int
    period: timedelta

    def count(self, session: Session, settings: Config, client_key: str) -> None:
        """Count an attempt. Raises TooManyRequests, with `Retry-After`, if over the limit."""
        digest = keyed_hash(settings, self.name, client_key)
        now = clock.now()
        advisory_lock_by_hash(session, digest[:7])
        query = select(func.count(), func.min(Attempt.expires_at))
        used, free_at = session.execute(
            query.where(Attempt.digest == digest, Attempt.expires_at > now)
        ).one()
        if used >= self.attempts:
            seconds = math.ceil((free_at - now).total_seconds())
            refusal = TooManyRequests(f"Too many attempts. Try again in {seconds} seconds.")
            refusal.headers["Retry-After"] = str(seconds)
            raise refusal
        session.add(Attempt(digest=digest, expires_at=now + self.period))

    def count_client(self, database: Database, settings: Config) -> None:
        """Count an attempt by the request's IP address, whether or not it then succeeds."""
        with database.transaction() as session:
            self.count(session, settings, client_address())


def keyed_hash(settings: Config, kind: str, value: str) -> bytes:
    key = settings.secrets.token_key or settings.secrets.signing_key or ""
    return hmac.digest(key.encode(), f"{kind} {value}".encode(), "sha256")


def client_address() -> str:
    client = context.current().client
    return client.address if client else ""
