from datetime import date

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

NOT_YEARLY = 0
"""The `year` of a commitment that a unit fulfils once, not every year."""


class Commitment(Base):
    """A fulfilment that a unit recorded itself. Only yearly commitments use `year`."""

    __tablename__ = "commitment"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    key: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    fulfilled_on: Mapped[date]


class PublishedCommitment(Base):
    """The last published state of an automatically fulfilled commitment."""

    __tablename__ = "published_commitment"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    key: Mapped[str] = mapped_column(String(64), primary_key=True)
    fulfilled_on: Mapped[date]
