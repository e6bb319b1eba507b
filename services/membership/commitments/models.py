from datetime import date

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base

NOT_YEARLY = 0
"""The value stored in `year` for one-time commitments."""


class Commitment(Base):
    """A manual record that a unit fulfilled a commitment.

    `year` is NOT_YEARLY for one-time commitments.
    """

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
