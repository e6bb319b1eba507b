"""An append-only log of reads of personal data, with the reader, time and purpose."""

from collections.abc import Collection, Mapping
from datetime import datetime
from uuid import UUID

from sqlalchemy import String, Text, insert, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, BigKey, Instant
from infra.database.paging import Page, page
from infra.validation.query_strings import Paging
from services.membership.personal_data.vault import Vault

ACCESS_KINDS = ("read", "list", "access_log", "export", "patch", "duplicate", "search")
"""The kinds of access that are logged.

`duplicate` means that a duplicate check revealed to the caller that a person is or was a member.
"""


class Access(Base):
    """An entry in the access log.

    `who` is the subject of the caller's token, and `what` is one of ACCESS_KINDS.
    """

    __tablename__ = "access_log"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    member_id: Mapped[UUID]
    at: Mapped[datetime] = mapped_column(Instant)
    who: Mapped[str] = mapped_column(Text)
    purpose: Mapped[str] = mapped_column(String(200))
    what: Mapped[str] = mapped_column(String(10))


def log_access(
    session: Session, *, who: str, members: Collection[UUID], purpose: str, what: str
) -> None:
    """Log an access to each of these members."""
    common = {"at": clock.now(), "who": who, "purpose": purpose, "what": what}
    if members:
        session.execute(insert(Access), [{"member_id": each, **common} for each in members])


def accesses_to_member(session: Session, ids: Collection[UUID], query: Paging) -> Page[Access]:
    """Return a page of access log entries for these member ids, oldest first."""
    statement = select(Access).where(Access.member_id.in_(ids))
    return page(session, statement, (Access.id,), query, ascending=True)


def export_accesses(session: Session, _: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    query = select(Access.at, Access.who, Access.purpose, Access.what).order_by(Access.id)
    rows = session.execute(query.where(Access.member_id == member_id)).mappings()
    return [dict(row) for row in rows]
