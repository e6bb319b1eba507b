"""Remembers the member numbers that went out of use in merges, so that the fee system can be told.

For example, Eva has the number 17, and her duplicate has 42. After the merge, a `RetiredNumber`
with the duplicate's id holds 42, and an `UnsentChange` of Eva's points to that row.
"""

from typing import TypedDict
from uuid import UUID

from sqlalchemy import LargeBinary, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.changes import UnsentChange, store_unsent

RETIRED_NUMBERS = "retired_numbers"
"""The `UnsentChange.field` for a member number that went out of use in a merge.

The row belongs to the member who remains. Its `former` is the duplicate's id, which is the key of
the `RetiredNumber` that holds the number.
"""


class RetiredNumberContent(TypedDict):
    member_number: str


class RetiredNumber(Base):
    """A member number, encrypted, that went out of use when its record was merged into another."""

    __tablename__ = "retired_number"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)


def note_merge(
    session: Session, vault: Vault, member_id: UUID, into_id: UUID, retired_number: str | None
) -> None:
    """Record that the duplicate's member number, if it has one, is now out of use.

    If A was merged into B, and B is now merged into C, then C gets the numbers of both A and B.
    """
    duplicate_ids = _earlier_duplicate_ids(session, member_id)
    if retired_number:
        content = vault.encrypt(RetiredNumberContent(member_number=retired_number))
        session.add(RetiredNumber(id=member_id, content=content))
        duplicate_ids.append(str(member_id))
    for duplicate_id in duplicate_ids:
        store_unsent(session, into_id, {RETIRED_NUMBERS: duplicate_id})


def void_retired_number(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Undo `note_merge`, because the duplicate's member number is in use again."""
    duplicate_ids = [str(member_id), *_earlier_duplicate_ids(session, member_id)]
    of_target = delete(UnsentChange).filter_by(member_id=into_id, field=RETIRED_NUMBERS)
    session.execute(of_target.where(UnsentChange.former.in_(duplicate_ids)))
    session.execute(delete(RetiredNumber).filter_by(id=member_id))


def _earlier_duplicate_ids(session: Session, member_id: UUID) -> list[str]:
    """Return the duplicates merged into this member whose numbers the fee system may still use."""
    query = select(UnsentChange.former).filter_by(member_id=member_id, field=RETIRED_NUMBERS)
    return list(session.scalars(query.where(UnsentChange.status != "assumed")))


def read_retired_numbers(session: Session, vault: Vault, member_id: UUID) -> list[str]:
    """Return the member number that went out of use when this duplicate was merged, if any."""
    contents = session.scalars(select(RetiredNumber.content).filter_by(id=member_id))
    return [
        vault.decrypt_as(RetiredNumberContent, content)["member_number"] for content in contents
    ]
