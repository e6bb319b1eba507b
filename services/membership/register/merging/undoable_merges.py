"""Lists the merges into a member that can still be undone, in the order of undoing them."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.programme.retention import RETENTION
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.vault import Vault
from services.membership.register.merging.snapshots import MergeDetails, MergeSnapshot


@dataclass(frozen=True, kw_only=True)
class UndoableMerge:
    """A record that was merged away, with the name that it had."""

    id: UUID
    name: str
    merged_on: date
    undoable_until: date


def merges_latest_first(session: Session, member_id: UUID) -> Iterator[MergeDetails]:
    """Yield the merges into the member. Each is followed by those into its own duplicate."""
    query = select(MergeDetails).filter_by(into_id=member_id).order_by(MergeDetails.number.desc())
    for merge in session.scalars(query).all():
        yield merge
        yield from merges_latest_first(session, merge.id)


def list_undoable_merges(
    session: Session, vault: Vault, member_id: UUID, can_access: UnitAccessCheck
) -> list[UndoableMerge]:
    """Leave out the duplicates of other units, since the caller may not separate those."""
    return [
        UndoableMerge(
            id=merge.id,
            name=vault.decrypt_as(MergeSnapshot, merge.details)["duplicate"]["personal"]["name"],
            merged_on=merge.merged_on,
            undoable_until=merge.merged_on + RETENTION.merged_duplicates,
        )
        for merge in merges_latest_first(session, member_id)
        if can_access(session.get_one(Member, merge.id).unit)
    ]
