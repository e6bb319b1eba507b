"""Stores both members' data for 30 days after a merge, so that it can be undone."""

from collections.abc import Mapping
from datetime import date, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import LargeBinary, delete, or_, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base
from services.membership.assignments.models import Assignment
from services.membership.member_calls.models import MemberCall
from services.membership.members.field_rules import mergeable_values
from services.membership.members.models import Member
from services.membership.mentorships.models import Mentorship
from services.membership.personal_data.vault import Vault

RETENTION = timedelta(days=30)

REFERENCES = {
    "assignments": Assignment.member_id,
    "mentors": Mentorship.mentor_id,
    "mentees": Mentorship.mentee_id,
    "calls": MemberCall.member_id,
}
"""The foreign keys that a merge moves from the merged member to the target."""


class MergeDetails(Base):
    """A snapshot of two members, taken before they were merged.

    `id` is the duplicate's member id. `details` holds both members' personal data, encrypted.
    """

    __tablename__ = "merge_details"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    into_id: Mapped[UUID] = mapped_column(index=True)
    merged_on: Mapped[date]
    details: Mapped[bytes] = mapped_column(LargeBinary)


def store_details(session: Session, vault: Vault, member: Member, target: Member) -> None:
    details: dict[str, object] = {
        "member": _details_of(vault, member),
        "target": _details_of(vault, target),
    }
    for name, column in REFERENCES.items():
        query = select(column.class_.id).where(column == member.id)
        details[name] = session.scalars(query).all()
    row = MergeDetails(
        id=member.id,
        into_id=target.id,
        merged_on=clock.today(),
        details=vault.encrypt(details),
    )
    session.add(row)


def delete_old_details(session: Session) -> None:
    is_old = MergeDetails.merged_on < clock.today() - RETENTION
    session.execute(delete(MergeDetails).where(is_old))


def export_details(session: Session, vault: Vault, member_id: UUID) -> list[Mapping[str, object]]:
    """Export a merged member's pre-merge data. The other member's data is left out."""
    merge = session.get(MergeDetails, member_id)
    if merge is None:
        return []
    return [{"merged_on": merge.merged_on, **vault.decrypt(merge.details)["member"]}]


def erase_details(session: Session, member_id: UUID) -> None:
    of_member = or_(MergeDetails.id == member_id, MergeDetails.into_id == member_id)
    session.execute(delete(MergeDetails).where(of_member))


def _details_of(vault: Vault, member: Member) -> dict[str, Any]:
    return {"personal": vault.decrypt(member.personal), **mergeable_values(member)}
