"""Tracks the ids of members who left, were erased or were merged.

Phones may still send these ids long afterwards.
"""

from collections.abc import Collection, Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, advisory_lock, upsert_all
from infra.events.event import Event
from infra.organisation.departures import (
    Changes,
    Departure,
    JoinedData,
    LeftData,
    affects_departures,
    departed,
    store_departures,
)
from infra.organisation.merges import ChainEnd, follow_merges

MERGES_LOCK_ID = 20190906


class FormerMember(Base):
    """A member who was merged or erased, or a prospect who was erased.

    `into_id` is the surviving member's id after a merge, and None after an erasure. If the merge is
    voided, `into_id` is set to the member's own id.
    """

    __tablename__ = "former_member"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    into_id: Mapped[UUID | None]
    revision: Mapped[int] = mapped_column(server_default="0")


class MemberDeparture(Departure, Base):
    __tablename__ = "member_departure"


def store_joins_and_leaves(
    session: Session, events: Sequence[Event[JoinedData | LeftData]]
) -> Changes:
    if any(map(affects_departures, events)):
        advisory_lock(session, MERGES_LOCK_ID)
    return store_departures(session, MemberDeparture, events)


def has_left(session: Session, member_id: UUID) -> bool:
    """Return whether the member has left the party or was erased.

    For a merged member, the surviving member is checked.
    """
    current_id = resolve_member_ids(session, [member_id])[member_id]
    return current_id is None or bool(departed(session, MemberDeparture, [current_id]))


def store_erased(session: Session, member_ids: Collection[UUID]) -> None:
    """Mark these members as erased. Members merged into them count as erased too."""
    advisory_lock(session, MERGES_LOCK_ID)
    rows = [{"member_id": member_id, "into_id": None} for member_id in member_ids]
    upsert_all(session, FormerMember, rows, "into_id")


def store_merge(session: Session, member_id: UUID, into_id: UUID, revision: int = 0) -> UUID | None:
    """Store a merge, and return the surviving member's current id.

    Events can arrive out of order, so the surviving member may already be merged or erased. Returns
    None if that member was erased.
    """
    advisory_lock(session, MERGES_LOCK_ID)
    row = {"member_id": member_id, "into_id": into_id, "revision": revision}
    upsert_all(session, FormerMember, [row], "into_id", "revision")
    return resolve_member_ids(session, [into_id])[into_id]


def is_erased(session: Session, member_id: UUID) -> bool:
    """Return whether a member or prospect was erased.

    Takes a lock that blocks erasures until this transaction ends.
    """
    advisory_lock(session, MERGES_LOCK_ID)
    return resolve_member_ids(session, [member_id])[member_id] is None


def is_merge_void(session: Session, member_id: UUID, revision: int) -> bool:
    """Return whether the merge with this revision was voided by a newer event.

    Takes the merge lock, so the result stays valid until this transaction ends.
    """
    advisory_lock(session, MERGES_LOCK_ID)
    member = session.get(FormerMember, member_id, populate_existing=True)
    return member is not None and member.revision > revision


def void_merge(session: Session, member_id: UUID, revision: int) -> None:
    """Undo a merge, so that the member's id no longer resolves to the surviving member.

    Records that were moved to the surviving member are not moved back. Answers to consultations
    and proposals are secret, so they never moved.
    """
    advisory_lock(session, MERGES_LOCK_ID)
    member = session.get(FormerMember, member_id, populate_existing=True)
    if member is None or (member.into_id is not None and member.revision < revision):
        row = {"member_id": member_id, "into_id": member_id, "revision": revision}
        upsert_all(session, FormerMember, [row], "into_id", "revision")


def lock_merges(session: Session) -> None:
    """Take a shared lock that blocks member departures, merges and erasures until commit.

    Call this before locking any rows.
    """
    advisory_lock(session, MERGES_LOCK_ID, shared=True)


def resolve_member_ids(session: Session, ids: Collection[UUID]) -> dict[UUID, UUID | None]:
    """Map each member id to its current id after merges, or to None if it was erased."""
    ends = follow_merges(session, FormerMember, ids)
    return {member_id: _current_id(end) for member_id, end in ends.items()}


def with_merged_ids(session: Session, ids: Collection[UUID]) -> set[UUID]:
    """Return these ids and those of all members who are merged into them, directly or not."""
    found, new = set(ids), set(ids)
    while new:
        query = select(FormerMember.member_id).where(FormerMember.into_id.in_(new))
        new = set(session.scalars(query)) - found
        found |= new
    return found


def _current_id(end: ChainEnd) -> UUID | None:
    if end.has_null_target:
        return None
    # If the merges form a cycle, the target of the last merge keeps its id and gets the records.
    return end.cycle[0] if end.cycle else end.last_id
