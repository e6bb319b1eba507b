"""The members who receive harassment reports. They count as holders of a post in the party."""

from collections.abc import Collection
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import ColumnElement, LargeBinary, String, delete, exists, or_, select, update
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.database import Base
from infra.events import outbox
from services.membership.events import MembershipFact


class HarassmentContacts(Base):
    """The two members who receive a unit's harassment reports."""

    __tablename__ = "harassment_contacts"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    first: Mapped[UUID]
    second: Mapped[UUID]

    @property
    def members(self) -> list[UUID]:
        return [self.first, self.second]


class HarassmentReport(Base):
    """A harassment report that only its two recipients can read.

    The recipients are the unit's harassment contacts at the time of the report. A recipient is set
    to None if that member is erased, or leaves the party and rejoins.

    `content` is encrypted. `digest` is a hash of the request, and does not reveal the sender.
    """

    __tablename__ = "harassment_report"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    first: Mapped[UUID | None]
    second: Mapped[UUID | None]

    @property
    def members(self) -> list[UUID]:
        return [each for each in (self.first, self.second) if each is not None]


def receives_reports(member_id: UUID | InstrumentedAttribute[UUID]) -> ColumnElement[bool]:
    """Build the condition that a member is a unit's contact, or the recipient of a report."""
    return or_(
        *(
            exists().where((model.first == member_id) | (model.second == member_id))
            for model in (HarassmentContacts, HarassmentReport)
        )
    )


@dataclass(frozen=True, kw_only=True)
class RecipientChanged(MembershipFact, subject="member/{member_id}"):
    """A member was named to receive harassment reports, or can no longer read any."""

    member_id: UUID
    is_recipient: bool


def is_recipient(session: Session, member_id: UUID) -> bool:
    return bool(session.scalar(select(receives_reports(member_id))))


def release_recipients(session: Session, member_ids: Collection[UUID]) -> None:
    for member_id in member_ids:
        if not is_recipient(session, member_id):
            outbox.append(session, RecipientChanged(member_id=member_id, is_recipient=False))


def remove_recipient(session: Session, member_id: UUID) -> None:
    """Permanently remove a member as a harassment contact and as a report recipient."""
    if not is_recipient(session, member_id):
        return
    is_contact = or_(HarassmentContacts.first == member_id, HarassmentContacts.second == member_id)
    pairs = delete(HarassmentContacts).where(is_contact)
    removed = session.execute(pairs.returning(HarassmentContacts.first, HarassmentContacts.second))
    affected = {member_id}.union(*removed.all())
    for column in (HarassmentReport.first, HarassmentReport.second):
        session.execute(update(HarassmentReport).where(column == member_id).values({column: None}))
    release_recipients(session, sorted(affected))
