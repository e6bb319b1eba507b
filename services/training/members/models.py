"""Member data from membership events, stored because events may arrive out of order.

An event with a higher revision supersedes the member's data from earlier revisions.
"""

from datetime import date
from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from infra.organisation.departures import Departure
from infra.organisation.merges import Merge


class KnownMember(Base):
    """One row per member, used as a lock when changing their training obligations.

    `revision` is the highest revision among the member's events.
    """

    __tablename__ = "trainee"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    revision: Mapped[int] = mapped_column(server_default="0")


class MemberDeparture(Departure, Base):
    __tablename__ = "trainee_departure"


class Leave(Base):
    __tablename__ = "leave_seen"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    left_on: Mapped[date] = mapped_column(primary_key=True)
    revision: Mapped[int] = mapped_column(server_default="0")


class MergedMember(Merge, Base):
    """A member who was merged into another."""

    __tablename__ = "double_seen"


class Transfer(Base):
    """A member's transfer to another unit.

    Transfers on the same day are ordered by `event_id`, because event ids increase over time.
    """

    __tablename__ = "move_seen"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    moved_on: Mapped[date] = mapped_column(primary_key=True)
    event_id: Mapped[UUID] = mapped_column(primary_key=True)
    to_unit: Mapped[str] = mapped_column(String(64))
    revision: Mapped[int] = mapped_column(server_default="0")
