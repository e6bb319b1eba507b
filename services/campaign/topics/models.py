from datetime import datetime

from sqlalchemy import String, false
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base, Instant
from infra.organisation.topics import ALIASES


class Topic(Base):
    """A topic of one or more words. A `retired` one is not offered, but is still accepted."""

    __tablename__ = "topic"

    word: Mapped[str] = mapped_column(String(50), primary_key=True)
    added_at: Mapped[datetime] = mapped_column(Instant)
    retired: Mapped[bool] = mapped_column(server_default=false())

    @property
    def alias_of(self) -> str | None:
        return ALIASES.get(self.word)
