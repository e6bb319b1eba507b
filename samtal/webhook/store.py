"""Stores webhooks and their feed positions in a separate database."""

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import JSON, BigInteger, ForeignKey, LargeBinary, String, inspect
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Mapped, mapped_column

from infra.config import Config
from infra.database import Base, Database, Instant, advisory_lock

NAME = "webhooks"
CREATE_TABLES_LOCK = 1


class Webhook(Base):
    """A registered webhook.

    `events` lists the event types to send. `secret` holds the signing secrets, encrypted with the
    data key.
    """

    __tablename__ = "webhook"

    name: Mapped[str] = mapped_column(String(63), primary_key=True)
    url: Mapped[str] = mapped_column(String(500))
    secret: Mapped[bytes] = mapped_column(LargeBinary)
    events: Mapped[Sequence[str]] = mapped_column(JSON)


class FeedPosition(Base):
    """Tracks how far a webhook has read one event feed, and when to retry a failure."""

    __tablename__ = "webhook_place"

    webhook: Mapped[str] = mapped_column(ForeignKey(Webhook.name), primary_key=True)
    source: Mapped[str] = mapped_column(String(20), primary_key=True)
    epoch: Mapped[str] = mapped_column(String(36))
    position: Mapped[int] = mapped_column(BigInteger)
    failures: Mapped[int] = mapped_column(default=0)
    retry_at: Mapped[datetime | None] = mapped_column(Instant)
    error: Mapped[str | None] = mapped_column(String(200))

    @property
    def is_stopped(self) -> bool:
        """Whether delivery has stopped until an operator runs `samtal webhook replay`."""
        return self.failures > 0 and self.retry_at is None


def open_database(settings: Config) -> Database:
    settings.home.mkdir(parents=True, exist_ok=True)
    database = Database(settings.database(NAME), NAME)
    with database.transaction() as session:
        # Two processes may create the tables at the same time.
        advisory_lock(session, CREATE_TABLES_LOCK)
        tables = [Webhook.__table__, FeedPosition.__table__]
        Base.metadata.create_all(session.connection(), tables=tables)  # type: ignore[arg-type]
    return database


def exists(settings: Config) -> bool:
    """Return whether the webhook tables exist, without creating them.

    May raise SQLAlchemyError.
    """
    if settings.embedded and not (settings.home / f"{NAME}.db").exists():
        return False
    database = Database(settings.database(NAME), NAME)
    try:
        return inspect(database.engine).has_table(Webhook.__tablename__)
    except OperationalError as error:
        # The database or its user is missing. Match the text, because PostgreSQL gives no error
        # code for a failed connection.
        if "does not exist" in str(error):
            return False
        raise
    finally:
        database.close()
