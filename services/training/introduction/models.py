from sqlalchemy import String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class IntroductionText(Base):
    """The party's own text in one language. Without a row, the built-in text applies."""

    __tablename__ = "introduction_text"

    language: Mapped[str] = mapped_column(String(2), primary_key=True)
    text: Mapped[str] = mapped_column(Text)
