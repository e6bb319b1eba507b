"""Column types, and the base of all mapped classes."""

from datetime import UTC, datetime

from sqlalchemy import BigInteger, DateTime, Dialect, Integer, TypeDecorator
from sqlalchemy.orm import DeclarativeBase, Session

BigKey = BigInteger().with_variant(Integer, "sqlite")


class UtcDateTime(TypeDecorator[datetime]):
    """A UTC timestamp that is always loaded timezone-aware, even from SQLite."""

    impl = DateTime(timezone=True)
    cache_ok = True

    @property
    def python_type(self) -> type[datetime]:
        return datetime

    def process_result_value(self, value: datetime | None, dialect: Dialect) -> datetime | None:
        if value is None:
            return None
        return value.replace(tzinfo=UTC) if value.tzinfo is None else value.astimezone(UTC)


class Base(DeclarativeBase):
    """Base of all mapped classes. Each service has its own tables in its own database."""

    @classmethod
    def before_lock(cls, session: Session) -> None:
        """Take the locks that a route must hold before it locks a row of this table."""

    def is_hidden_from_caller(self, session: Session) -> bool:
        """Return whether `get_row` must answer the caller as if this row did not exist."""
        return False
