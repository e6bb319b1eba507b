"""Separates again the people whose mistaken merge was undone after the backup.

If the backup has Bo merged into Anna, one of them can sign in as both. Repeating Anna's later
departure or erasure would also end Bo's membership, or erase him.
"""

from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.security.encryption import Cipher
from samtal.backup.removals.kind import Kind, Restored
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.snapshots import MergeDetails
from services.membership.register.merging.undoable_merges import merges_latest_first


def read_duplicates(session: Session) -> dict[UUID, list[UUID]]:
    """Return the duplicates in each remaining record, which a backup may have as separate ones."""
    remaining = select(Member.id).where(
        Member.id.in_(select(Member.merged_into)), Member.status.in_(("member", "left"))
    )
    return {key: merged_ids_of(session, key)[1:] for key in session.scalars(remaining).all()}


def _read(session: Session, _: Cipher) -> dict[str, str]:
    """Return the id of the record that each duplicate is merged into."""
    query = select(Member.id, Member.merged_into).filter_by(status="merged")
    return {str(duplicate.id): str(duplicate.merged_into) for duplicate in session.execute(query)}


def _repeat(restored: Restored, targets: dict[str, str]) -> None:
    session = restored.session
    remaining = select(Member.id).where(
        Member.id.in_(select(MergeDetails.into_id)), Member.status != "merged"
    )
    duplicate_ids = [
        merge.id
        for member_id in session.scalars(remaining).all()
        for merge in merges_latest_first(session, member_id)
        if targets.get(str(merge.id)) != str(merge.into_id)
    ]
    tree = load_tree(session)
    for duplicate_id in duplicate_ids:
        with restored.repeat_one():
            void_merge(
                session, tree, restored.vault, duplicate_id, lambda _: None, are_different=False
            )


UNDONE_MERGES = Kind(
    "merges", "merges of members undone", "membership", _read, _repeat, goes_by_absence=True
)
