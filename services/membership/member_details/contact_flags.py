"""Contact flags that the mail service reports: bounced e-mail addresses, and "do not call"."""

from collections.abc import Collection, Mapping
from datetime import datetime
from uuid import UUID

from sqlalchemy import BigInteger, ColumnElement, LargeBinary, delete, exists, select, update
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant, insert_ignore
from services.membership.member_details.member import Member


class BouncedAddress(Base):
    """Records that mail to a member's or prospect's e-mail address has bounced.

    The flag stops applying when the person changes their address. A removed flag keeps its row, so
    that only mail sent after `removed_at` can set it again.
    """

    __tablename__ = "bounced_address"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    email_index: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    removed_at: Mapped[datetime | None] = mapped_column(Instant)


class CallChoice(Base):
    """A member's or prospect's latest choice about being called, copied from the mail service."""

    __tablename__ = "call_choice"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    do_not_call: Mapped[bool]
    version: Mapped[int] = mapped_column(BigInteger)


def has_bounced(
    person_id: InstrumentedAttribute[UUID], email_index: InstrumentedAttribute[bytes | None]
) -> ColumnElement[bool]:
    return exists().where(
        BouncedAddress.person_id == person_id,
        BouncedAddress.email_index == email_index,
        BouncedAddress.removed_at.is_(None),
    )


def is_flagged(session: Session, member: Member) -> bool:
    query = select(has_bounced(Member.id, Member.email_index)).where(Member.id == member.id)
    return bool(session.scalar(query))


def remove_bounces(session: Session, **where: UUID | bytes | None) -> None:
    """Remove the bounce flags of one `person_id`, or of everybody with an `email_index`."""
    flagged = update(BouncedAddress).filter_by(removed_at=None, **where)
    session.execute(flagged.values(removed_at=clock.now()))


def refuses_calls(person_id: InstrumentedAttribute[UUID]) -> ColumnElement[bool]:
    return exists().where(CallChoice.person_id == person_id, CallChoice.do_not_call)


def copy_bounces(session: Session, new_ids: Mapping[UUID, UUID]) -> None:
    """Copy the records of bounced mail to people's new ids. `new_ids` maps old ids to new.

    "Do not call" is not copied, because the mail service moves that choice and publishes it.
    """
    rows = session.scalars(select(BouncedAddress).where(BouncedAddress.person_id.in_(new_ids)))
    copies = [
        BouncedAddress(
            person_id=new_ids[row.person_id], email_index=row.email_index, removed_at=row.removed_at
        )
        for row in rows
    ]
    insert_ignore(session, BouncedAddress, copies, "person_id")


def merge_bounces(session: Session, from_id: UUID, into_id: UUID) -> None:
    """When two members are merged, copy the records of bounced mail to the one who remains.

    The originals are kept, in case the merge is undone.
    """
    copy_bounces(session, {from_id: into_id})


def delete_flags(session: Session, person_ids: Collection[UUID]) -> None:
    for model in (BouncedAddress, CallChoice):
        session.execute(delete(model).where(model.person_id.in_(person_ids)))


def erase_flags(session: Session, member_id: UUID) -> None:
    delete_flags(session, [member_id])


def export_flags(session: Session, _vault: object, member_id: UUID) -> list[Mapping[str, object]]:
    """Export a member's bounced e-mail addresses, and whether they want to be called."""
    bounces = session.scalars(select(BouncedAddress).where(BouncedAddress.person_id == member_id))
    rows: list[Mapping[str, object]] = [
        {"kind": "bounced_address", "removed_at": each.removed_at} for each in bounces
    ]
    if choice := session.get(CallChoice, member_id):
        rows.append({"kind": "call_choice", "do_not_call": choice.do_not_call})
    return rows
