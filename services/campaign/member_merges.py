"""This service's copy of which members were merged or erased.

Phones keep sending the id of a merged or erased member long afterwards, so an id is resolved before
it is used. If Anna's record was merged into Bo's, and Cilla was erased:

    resolve_member_ids([Anna, Bo, Cilla])   {Anna: Bo, Bo: Bo, Cilla: None}
    with_merged_ids([Bo])                   {Bo, Anna}

One advisory lock, MEMBER_MERGES, keeps such answers valid until the commit. Event handlers take it
exclusively, and requests take it shared, with `lock_merges`.

The events can arrive in any order, so each has a `revision`, which only an undoing raises. If Anna
is merged twice, and both merges are undone, the order is: merge 0, undoing 1, merge 1, undoing 2.
"""

from collections.abc import Collection
from datetime import date
from uuid import UUID

from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock, upsert_all
from infra.database.clock_leaps import trusted_now
from infra.domain.organisation.merges import follow_merges, with_duplicates
from infra.localisation import clock
from infra.programme.retention import RETENTION


class MergeOrErasure(Base):
    """What has become of a member's or prospect's id. Most ids have no row.

    the person was             `into_id`
    merged into Bo             Bo's id
    merged, which was undone   the person's own id
    erased                     None
    """

    __tablename__ = "former_member"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    into_id: Mapped[UUID | None]
    merged_on: Mapped[date | None]
    revision: Mapped[int] = mapped_column(server_default="0")

    @property
    def is_erased(self) -> bool:
        return self.into_id is None


def lock_merges(session: Session) -> None:
    """Take a shared lock that blocks member departures, merges and erasures until commit.

    Call this before locking any rows.
    """
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES, shared=True)


def resolve_member_ids(session: Session, ids: Collection[UUID]) -> dict[UUID, UUID | None]:
    """Map each member id to its current id after merges, or to None if it was erased."""
    current_ids: dict[UUID, UUID | None] = {}
    # Merges form chains, such as Anna into Bo and Bo into Cilla, so follow each to its last member.
    for member_id, chain_end in follow_merges(session, MergeOrErasure, ids).items():
        is_last_member_erased = chain_end.has_null_target
        current_ids[member_id] = None if is_last_member_erased else chain_end.last_id
    return current_ids


def with_merged_ids(session: Session, ids: Collection[UUID]) -> set[UUID]:
    """Return these member ids, plus the ids of all duplicates that were merged into them."""
    return with_duplicates(session, MergeOrErasure, ids)


def with_finally_merged_ids(session: Session, member_id: UUID) -> set[UUID]:
    """Like `with_merged_ids`, but leave out the merges that can still be undone.

    Use this for secret data, such as the proposals that a member wrote, because a mistaken merge
    would show the member another person's data.
    """
    today = clock.day_of(trusted_now(session))
    final_merge_condition = MergeOrErasure.merged_on < today - RETENTION.merged_duplicates
    return with_duplicates(session, MergeOrErasure, [member_id], final_merge_condition)


def store_erased(session: Session, member_ids: Collection[UUID]) -> None:
    """Mark these members as erased. Members merged into them count as erased too."""
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    rows = [{"member_id": member_id, "into_id": None} for member_id in member_ids]
    upsert_all(session, MergeOrErasure, rows, overwrite=["into_id"])


def lock_and_resolve(session: Session, person_id: UUID) -> UUID | None:
    """Block merges and erasures until the commit, and return the current id, or None if erased."""
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    return resolve_member_ids(session, [person_id])[person_id]


def lock_and_check_erased(session: Session, member_id: UUID) -> bool:
    """Block erasures until the commit, and return whether this member or prospect was erased."""
    return lock_and_resolve(session, member_id) is None


def store_merge(session: Session, member_id: UUID, into_id: UUID, revision: int = 0) -> None:
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    row = {
        "member_id": member_id,
        "into_id": into_id,
        "revision": revision,
        "merged_on": clock.today(),
    }
    upsert_all(session, MergeOrErasure, [row], overwrite=["into_id", "revision", "merged_on"])


def lock_and_check_merge_outdated(session: Session, member_id: UUID, revision: int) -> bool:
    """Return whether the member was erased, or the merge with this `revision` was undone.

    Blocks merges until this transaction ends, so that the result stays valid.
    """
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    member = session.get(MergeOrErasure, member_id, populate_existing=True)
    if member is None:
        return False
    # Merge 0 is outdated after undoing 1, but merge 1 is not.
    return member.is_erased or member.revision > revision


def void_merge(session: Session, member_id: UUID, revision: int) -> bool:
    """Undo a merge, so that the member's id no longer resolves to the surviving member.

    Returns False, and does nothing, if the member was erased or `revision` is outdated.
    """
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    member = session.get(MergeOrErasure, member_id, populate_existing=True)
    if member is not None:
        # Undoing 1 is outdated if undoing 1 or merge 1 is stored, or anything later.
        is_outdated = member.revision >= revision
        if member.is_erased or is_outdated:
            return False
    row = {"member_id": member_id, "into_id": member_id, "revision": revision}
    upsert_all(session, MergeOrErasure, [row], overwrite=["into_id", "revision"])
    return True
