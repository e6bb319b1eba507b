"""Rate limits for sign-in attempts. They are stored, so all replicas share them."""

import hmac
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy.orm import Session

from infra.config import Config
from infra.database import Database
from infra.database.attempts import check_attempts, record_attempt
from infra.security import context


@dataclass(frozen=True)
class Limit:
    name: str
    attempts: int
    period: timedelta

    def count(self, session: Session, settings: Config, client_key: str) -> None:
        """Count an attempt. Raises TooManyRequests, with `Retry-After`, if over the limit."""
        digest = keyed_hash(settings, self.name, client_key)
        check_attempts(session, digest, self.attempts)
        record_attempt(session, digest, self.period)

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
