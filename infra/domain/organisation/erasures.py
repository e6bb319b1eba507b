"""Remembers the ids of erased members, so that a late event cannot store their data again.

Access and mail have this table. Campaign and training mark erasures in their own tables of members.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.database.needed_columns import USED_BY


class ErasedMember(Base):
    __tablename__ = "erased_member"
    __table_args__ = ({"info": {USED_BY: ("access", "mail")}},)

    member_id: Mapped[UUID] = mapped_column(primary_key=True)


def store_erasures(session: Session, member_ids: Collection[UUID]) -> None:
    insert_ignore(
        session,
        ErasedMember,
        [{"member_id": member_id} for member_id in member_ids],
        returning="member_id",
    )


def find_erased(session: Session, ids: Collection[UUID]) -> set[UUID]:
    """Return the erased members among `ids`. The caller holds a lock that erasures also take."""
    query = select(ErasedMember.member_id).where(ErasedMember.member_id.in_(ids))
    return set(session.scalars(query))
