"""Row locks on members. Acquire them before locking course sessions or obligations."""

from collections.abc import Collection, Iterable
from uuid import UUID

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.database import upsert_all
from infra.events.event import Event
from infra.organisation.departures import MemberData
from infra.organisation.merges import MergeData
from services.training.members.models import KnownMember
from services.training.members.queries import resolve_merged_ids


def lock_members(session: Session, members: Collection[UUID]) -> None:
    """Lock these members until the commit, creating rows for unknown members.

    Without the lock, two replicas could handle events about the same member concurrently and miss
    each other's changes.
    """
    rows = [{"member_id": member_id} for member_id in members]
    upsert_all(session, KnownMember, rows, "member_id")


def store_revisions(session: Session, events: Iterable[Event[MemberData | MergeData]]) -> None:
    """Store the highest event revision seen for each member.

    Data from lower revisions is then ignored. The members must already be locked.
    """
    for event in events:
        revision = event.data.revision
        if revision:
            known = KnownMember.member_id == event.data.member_id
            raised = update(KnownMember).where(known, KnownMember.revision < revision)
            session.execute(raised.values(revision=revision))


def lock_known_members(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Lock these members until the commit, and return their ids after any merges.

    Members unknown to the training service are not locked.
    """
    current_ids = resolve_merged_ids(session, members)
    query = (
        select(KnownMember.member_id)
        .where(KnownMember.member_id.in_({*current_ids, *current_ids.values()}))
        .order_by(KnownMember.member_id)
    )
    session.execute(query.with_for_update())
    # Resolve again, because another transaction may have merged members while this one waited for
    # the locks.
    return resolve_merged_ids(session, members)
