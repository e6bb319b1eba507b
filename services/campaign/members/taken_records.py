"""Notes what a merge or a departure takes from a member, so that its undo can give it back."""

from collections.abc import Collection, Sequence
from typing import Any, Literal
from uuid import UUID

from sqlalchemy import JSON, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base

MergeKind = Literal["merged_leader", "merged_host_offer", "merged_signup"]
DepartureKind = Literal["area", "leader", "hosted_activity", "host_offer", "leader_offer", "seat"]
LostKind = Literal["lost_area", "lost_leader", "lost_seat"]
"""What the member's latest undo could not give back, because later work stands."""
Kind = MergeKind | DepartureKind | LostKind


class TakenRecord(Base):
    """The `former_values` of the row `record_id`, which belonged to the member `recorded_for`."""

    __tablename__ = "taken_record"

    recorded_for: Mapped[UUID] = mapped_column(primary_key=True)
    kind: Mapped[Kind] = mapped_column(String(20), primary_key=True)
    record_id: Mapped[UUID] = mapped_column(primary_key=True)
    former_values: Mapped[dict[str, Any]] = mapped_column(JSON)


def note_taken(
    session: Session, member_id: UUID, kind: Kind, record_id: UUID, **former_values: Any
) -> None:
    session.merge(
        TakenRecord(
            recorded_for=member_id, kind=kind, record_id=record_id, former_values=former_values
        )
    )


def find_taken(
    session: Session, member_ids: Collection[UUID], *kinds: Kind
) -> Sequence[TakenRecord]:
    query = select(TakenRecord).where(
        TakenRecord.recorded_for.in_(member_ids), TakenRecord.kind.in_(kinds)
    )
    return session.scalars(query.order_by(TakenRecord.record_id, TakenRecord.kind)).all()


def delete_taken(session: Session, member_ids: Collection[UUID], *kinds: Kind) -> None:
    """Delete the members' notes of these kinds, or all their notes if no kind is given."""
    query = delete(TakenRecord).where(TakenRecord.recorded_for.in_(member_ids))
    session.execute(query.where(TakenRecord.kind.in_(kinds)) if kinds else query)
