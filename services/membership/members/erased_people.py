"""Keeps blind indexes of erased people, so that an old import cannot recreate them."""

from collections import defaultdict
from collections.abc import Sequence
from datetime import date, timedelta
from uuid import UUID, uuid4

from sqlalchemy import LargeBinary, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base
from infra.errors import Conflict
from infra.organisation.tree import Tree
from services.membership.members.identity_indexes import (
    IDENTIFYING_INDEXES,
    Indexes,
    blocks,
    identifying_indexes,
)
from services.membership.members.models import Member


class ErasedIndex(Base):
    """A blind index (keyed hash) of an erased person, stored without the member id.

    The row prevents an old import from registering the person again. A registration is still
    allowed if its join date is `new_from` or later.

    The columns `unit`, `protected` and `identified_by` are used by `identity_indexes.blocks`.
    """

    __tablename__ = "erased_index"

    id: Mapped[UUID] = mapped_column(primary_key=True, default=uuid4)
    mark: Mapped[bytes] = mapped_column(LargeBinary)
    new_from: Mapped[date]
    unit: Mapped[str] = mapped_column(String(64))
    protected: Mapped[bool]
    identified_by: Mapped[str | None] = mapped_column(String(64))


class Erased(Conflict):
    def __init__(self) -> None:
        text = (
            "This person was erased after that day. Remove them from your source. "
            "If they have joined again, use the day of the new join."
        )
        super().__init__("This person has been erased.", {"joined_on": [text]})


class ErasedPeople:
    """Looks up which people in a batch have previously been erased."""

    def __init__(self, session: Session, people: Sequence[Indexes]) -> None:
        self._rows: dict[bytes | None, list[ErasedIndex]] = defaultdict(list)
        marks = {indexes[name] for indexes in people for name in IDENTIFYING_INDEXES} - {None}
        if marks:
            for row in session.scalars(select(ErasedIndex).where(ErasedIndex.mark.in_(marks))):
                self._rows[row.mark].append(row)

    def includes(self, tree: Tree, member: Member, joined_on: date, *, is_import: bool) -> bool:
        """Return whether the person was erased and this registration would restore them.

        A person who rejoins after the erased membership ended does not match.
        """
        return any(
            joined_on < row.new_from and blocks(tree, row, member.unit, is_import=is_import)
            for mark in identifying_indexes(member).values()
            for row in self._rows.get(mark, ())
        )


def keep_erased_indexes(session: Session, member: Member, records: Sequence[Member]) -> None:
    """Save a member's identifying blind indexes before the member is erased.

    `records` holds the member and any duplicates merged into that member. Name-based indexes are
    saved too, because an imported list may lack personal numbers and member numbers.
    """
    for record in records:
        marks = set(identifying_indexes(record).values()) - {None}
        last_join = max(member.joined_on, record.joined_on)
        new_from = max(member.left_on or clock.today(), last_join + timedelta(days=1))
        session.add_all(
            ErasedIndex(
                mark=mark,
                new_from=new_from,
                unit=record.unit,
                protected=member.protected,
                identified_by=record.identified_by,
            )
            for mark in marks
        )
