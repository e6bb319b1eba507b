from sqlalchemy import String, Text
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

DEFAULT_COLOUR = "#0d6b7a"


class Organisation(Base):
    """The settings of the party, by the code of its root unit. A new installation has no row."""

    __tablename__ = "organisation"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    name: Mapped[str | None] = mapped_column(String(60))
    colour: Mapped[str] = mapped_column(String(7))
    logo: Mapped[str | None] = mapped_column(Text)
