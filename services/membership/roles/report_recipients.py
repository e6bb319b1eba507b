"""Harassment reports, and the members who are appointed to handle them.

Editing those members' records is restricted in the same way as for the party's top officers.
"""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from typing import Literal
from uuid import UUID

from sqlalchemy import ColumnElement, LargeBinary, String, delete, exists, or_, select, update
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.database import Base, Instant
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


class ReportRecipient(Base):
    """A member who is or was appointed to handle harassment reports.

    Everybody ever appointed is kept. Keeping only those with a report would reveal who has one.
    """

    __tablename__ = "report_recipient"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)


class HarassmentReport(Base):
    """A harassment report that only its two recipients can read.

    The recipients are the unit's harassment contacts at the time of the report. A recipient is set
    to None if that member is erased, or leaves the party and rejoins. `content` is encrypted.
    `digest` is a hash of the request, and does not reveal the sender.

    `first_closure` and `second_closure` say why that recipient's access is suspended, if it is.
    `notice_due_at` is None once the recipients have been notified.
    """

    __tablename__ = "harassment_report"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    content: Mapped[bytes] = mapped_column(LargeBinary)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    first: Mapped[UUID | None]
    second: Mapped[UUID | None]
    first_closure: Mapped[str | None] = mapped_column(String(10))
    second_closure: Mapped[str | None] = mapped_column(String(10))
    notice_due_at: Mapped[datetime | None] = mapped_column(Instant)

    @property
    def members(self) -> list[UUID]:
        return [each for each in (self.first, self.second) if each is not None]

    def closure_of(self, member_id: UUID) -> str | None:
        return self.first_closure if member_id == self.first else self.second_closure

    def set_closure(self, member_id: UUID, closure: str | None) -> None:
        if member_id == self.first:
            self.first_closure = closure
        else:
            self.second_closure = closure

    def waiting_for(self, member_id: UUID) -> UUID | None:
        """Return the report's other recipient, if `member_id` may lift their suspended access.

        A recipient whose own e-mail address has changed may not. One whose passkeys were reset may,
        as otherwise nobody could read the report again if both recipients lost their passkeys.
        """
        other = self.second if member_id == self.first else self.first
        is_trusted = self.closure_of(member_id) != "address"
        return other if other and is_trusted and self.closure_of(other) else None


def receives_reports(member_id: UUID | InstrumentedAttribute[UUID]) -> ColumnElement[bool]:
    return exists().where(ReportRecipient.member_id == member_id)


@dataclass(frozen=True, kw_only=True)
class ReportRecipientChanged(MembershipFact, subject="member/{member_id}"):
    """A member became a recipient of harassment reports, or lost access to all such reports."""

    member_id: UUID
    is_recipient: bool


@dataclass(frozen=True, kw_only=True)
class ReportRecipientReset(MembershipFact, subject="member/{member_id}"):
    """A recipient of harassment reports had their passkeys reset, or their e-mail address changed.

    `partner_ids` are the other recipients of the same reports, who should be notified.
    """

    member_id: UUID
    partner_ids: list[UUID]


def close_reports(session: Session, member_id: UUID, closure: Literal["reset", "address"]) -> None:
    """Suspend a member's access to the harassment reports that they handle.

    After a passkey reset or a new e-mail address, somebody else may control the member's account.
    """
    if not is_recipient(session, member_id):
        return
    pairs = [each.members for each in session.scalars(select(HarassmentContacts))]
    for report in _lock_reports(session, member_id):
        pairs.append(report.members)
        if report.closure_of(member_id) != "address":
            report.set_closure(member_id, closure)
    partners = {each for pair in pairs if member_id in pair for each in pair} - {member_id}
    outbox.append(session, ReportRecipientReset(member_id=member_id, partner_ids=sorted(partners)))


def reopen_reports(session: Session, member_id: UUID, *, agreed_by: UUID) -> None:
    for report in _lock_reports(session, agreed_by):
        if report.waiting_for(agreed_by) == member_id:
            report.set_closure(member_id, None)


def _lock_reports(session: Session, member_id: UUID) -> Collection[HarassmentReport]:
    is_theirs = or_(HarassmentReport.first == member_id, HarassmentReport.second == member_id)
    query = select(HarassmentReport).where(is_theirs).order_by(HarassmentReport.id)
    return session.scalars(query.with_for_update()).all()


def is_recipient(session: Session, member_id: UUID) -> bool:
    return bool(session.scalar(select(receives_reports(member_id))))


def remove_recipient(session: Session, member_id: UUID) -> None:
    """Permanently remove a member as a harassment contact and as a report recipient."""
    if is_recipient(session, member_id):
        session.execute(delete(ReportRecipient).filter_by(member_id=member_id))
        outbox.append(session, ReportRecipientChanged(member_id=member_id, is_recipient=False))
    is_contact = or_(HarassmentContacts.first == member_id, HarassmentContacts.second == member_id)
    session.execute(delete(HarassmentContacts).where(is_contact))
    for column in (HarassmentReport.first, HarassmentReport.second):
        session.execute(update(HarassmentReport).where(column == member_id).values({column: None}))
