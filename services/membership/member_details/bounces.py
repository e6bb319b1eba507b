"""Flags the e-mail addresses of members and prospects to which mail has bounced."""

from collections.abc import Mapping
from datetime import datetime
from uuid import UUID

from sqlalchemy import ColumnElement, LargeBinary, exists, select, update
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime, insert_ignore
from infra.localisation import clock
from services.membership.member_details.member import Member


class BouncedAddress(Base):
    """Records that mail to a member's or prospect's e-mail address has bounced.

    The flag stops applying when the person changes their address. A removed flag keeps its row, so
    that only mail sent after `removed_at` can set it again.
    """

    __tablename__ = "bounced_address"

    person_id: Mapped[UUID] = mapped_column(primary_key=True)
    email_index: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    removed_at: Mapped[datetime | None] = mapped_column(UtcDateTime)


def bounced_condition(
    person_id: InstrumentedAttribute[UUID], email_index: InstrumentedAttribute[bytes | None]
) -> ColumnElement[bool]:
    return exists().where(
        BouncedAddress.person_id == person_id,
        BouncedAddress.email_index == email_index,
        BouncedAddress.removed_at.is_(None),
    )


def is_flagged(session: Session, member: Member) -> bool:
    """Return whether the member's current e-mail address is flagged as bounced."""
    query = select(bounced_condition(Member.id, Member.email_index)).where(Member.id == member.id)
    return bool(session.scalar(query))


def remove_bounces(session: Session, person_id: UUID) -> None:
    flagged = update(BouncedAddress).filter_by(removed_at=None, person_id=person_id)
    session.execute(flagged.values(removed_at=clock.now()))


def remove_bounces_of_address(session: Session, email_index: bytes | None, unit: str) -> None:
    """Remove the bounce flags of an e-mail address that somebody in `unit` has proved to work.

    Members of other units keep their flags, to prevent this way of spying: an officer in Lund
    imports an invented member with Eva's e-mail address, marked as bounced. When Eva joins or signs
    in in Malmö, the flag in Lund would disappear, and the officer would know that she is a member.
    """
    elsewhere_condition = exists().where(Member.id == BouncedAddress.person_id, Member.unit != unit)
    flagged = update(BouncedAddress).filter_by(removed_at=None, email_index=email_index)
    session.execute(flagged.where(~elsewhere_condition).values(removed_at=clock.now()))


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
    insert_ignore(session, BouncedAddress, copies, returning="person_id")


def merge_bounces(session: Session, from_id: UUID, into_id: UUID) -> None:
    """When two members are merged, copy the records of bounced mail to the one who remains.

    The originals are kept, in case the merge is undone.
    """
    copy_bounces(session, {from_id: into_id})
