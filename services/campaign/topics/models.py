from datetime import datetime

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from infra.organisation.topics import ALIASES


class Topic(Base):
    """A topic of one or more words."""

    __tablename__ = "topic"

    word: Mapped[str] = mapped_column(String(50), primary_key=True)
    added_at: Mapped[datetime] = mapped_column(Instant)

    @property
    def alias_of(self) -> str | None:
        return ALIASES.get(self.word)
