from collections import defaultdict
from collections.abc import Collection
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import Session

from infra.organisation.departures import departed
from infra.organisation.merges import follow_merges
from services.training.members.models import (
    KnownMember,
    Leave,
    MemberDeparture,
    MergedMember,
    Transfer,
)


def revisions_of(session: Session, members: Collection[UUID]) -> dict[UUID, int]:
    query = select(KnownMember.member_id, KnownMember.revision)
    return dict(session.execute(query.where(KnownMember.member_id.in_(members))).all())


def is_void(model: Any) -> ColumnElement[bool]:
    """Return an SQL condition that matches outdated rows.

    A row is outdated if its `revision` is lower than the member's latest revision.
    """
    return exists().where(
        KnownMember.member_id == model.member_id, KnownMember.revision > model.revision
    )


def former_members(session: Session, members: Collection[UUID]) -> set[UUID]:
    return departed(session, MemberDeparture, members)


def leave_days(session: Session, members: Collection[UUID]) -> defaultdict[UUID, list[date]]:
    days: defaultdict[UUID, list[date]] = defaultdict(list)
    query = select(Leave).where(Leave.member_id.in_(members), ~is_void(Leave))
    for leave in session.scalars(query):
        days[leave.member_id].append(leave.left_on)
    return days


def transfers_of(session: Session, members: Collection[UUID]) -> defaultdict[UUID, list[Transfer]]:
    """The transfers of each member, oldest first."""
    query = (
        select(Transfer)
        .where(Transfer.member_id.in_(members), ~is_void(Transfer))
        .order_by(Transfer.moved_on, Transfer.event_id)
    )
    transfers: defaultdict[UUID, list[Transfer]] = defaultdict(list)
    for transfer in session.scalars(query):
        transfers[transfer.member_id].append(transfer)
    return transfers


def merged_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID | None]:
    """Map each merged member to the member they were merged into.

    Members who are not merged are left out.
    """
    is_merged = MergedMember.into_id.is_distinct_from(MergedMember.member_id)
    query = select(MergedMember).where(MergedMember.member_id.in_(members), is_merged)
    return {merged.member_id: merged.into_id for merged in session.scalars(query)}


def resolve_merged_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map each member id to the id of the surviving member after all merges.

    An unmerged member maps to their own id. A cycle of merges does not cause an endless loop.
    """
    ends = follow_merges(session, MergedMember, members)
    return {member_id: end.last_id for member_id, end in ends.items()}
