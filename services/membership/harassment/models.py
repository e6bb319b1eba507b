from uuid import UUID

from sqlalchemy import ColumnElement, LargeBinary, String, exists, or_
from sqlalchemy.orm import InstrumentedAttribute, Mapped, mapped_column

from infra.database import Base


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
