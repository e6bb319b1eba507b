"""Member data from membership's events, stored because events may arrive in any order.

A higher revision voids what earlier ones said about a member.
"""

from datetime import date
from uuid import UUID

from sqlalchemy import String
from sqlalchemy.orm import Mapped, mapped_column

from infra.database import Base
from infra.organisation.departures import Departure
from infra.organisation.local_members import LocalMember
from infra.organisation.merges import Merge


class KnownMember(Base):
    """One row per member, to be locked by everything that changes what the member is owed.

    `revision` is the highest one of the member's events.
    """

    __tablename__ = "trainee"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    revision: Mapped[int] = mapped_column(server_default="0")


class LocallyRegisteredMember(LocalMember, Base):
    __tablename__ = "local_trainee"


class MemberDeparture(Departure, Base):
    __tablename__ = "trainee_departure"


class Leave(Base):
    __tablename__ = "leave_seen"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    left_on: Mapped[date] = mapped_column(primary_key=True)
    revision: Mapped[int] = mapped_column(server_default="0")


class MergedMember(Merge, Base):
    """`into_id` is null for merges from before this column existed."""

    __tablename__ = "double_seen"


class Transfer(Base):
    """A transfer to another unit. Within a day, the one with the higher event id is later.

    Event ids grow with time and are unique. Feed positions are reused after a restore.
    """

    __tablename__ = "move_seen"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    moved_on: Mapped[date] = mapped_column(primary_key=True)
    event_id: Mapped[UUID] = mapped_column(primary_key=True)
    to_unit: Mapped[str] = mapped_column(String(64))
    revision: Mapped[int] = mapped_column(server_default="0")
