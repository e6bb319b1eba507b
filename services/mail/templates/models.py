from sqlalchemy import String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base


class Template(Base):
    """The party's own text for a kind of message in one language, in Jinja's syntax."""

    __tablename__ = "mail_template"

    kind: Mapped[str] = mapped_column(String(20), primary_key=True)
    language: Mapped[str] = mapped_column(String(2), primary_key=True)
    subject: Mapped[str] = mapped_column(String(200))
    text: Mapped[str] = mapped_column(Text)
