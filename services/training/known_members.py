"""Member data from membership events, stored because events may arrive out of order.

An event with a higher revision supersedes the member's data from earlier revisions.
Lock members before locking course sessions or obligations.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable
from datetime import date
from typing import Any
from uuid import UUID

from sqlalchemy import ColumnElement, String, exists, false, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.database.queries import is_among
from infra.domain.organisation.departures import Departure, MemberData, departed
from infra.domain.organisation.merges import Merge, MergeData, follow_merges
from infra.events.event import Event


class KnownMember(Base):
    """A row per member, which is locked while the training that they are owed is updated.

    `revision` is the highest revision among the member's events.
    """

    __tablename__ = "known_member"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    revision: Mapped[int] = mapped_column(server_default="0")
    is_erased: Mapped[bool] = mapped_column(server_default=false())


class MemberDeparture(Departure, Base):
    __tablename__ = "training_member_departure"


class MembershipStart(Base):
    """The day and the unit in which a membership began, copied from a `member_joined` event."""

    __tablename__ = "membership_start"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    event_id: Mapped[UUID] = mapped_column(primary_key=True)
    joined_on: Mapped[date]
    previous_left_on: Mapped[date | None]
    unit: Mapped[str] = mapped_column(String(64))
    revision: Mapped[int] = mapped_column(server_default="0")


class MembershipEnd(Base):
    __tablename__ = "membership_end"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    left_on: Mapped[date] = mapped_column(primary_key=True)
    revision: Mapped[int] = mapped_column(server_default="0")


class MergedMember(Merge, Base):
    """A member who was merged into another."""

    __tablename__ = "training_merged_member"


class Transfer(Base):
    """A member's transfer to another unit.

    Transfers on the same day are ordered by `event_id`, because event ids increase over time.
    """

    __tablename__ = "training_transfer"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    moved_on: Mapped[date] = mapped_column(primary_key=True)
    event_id: Mapped[UUID] = mapped_column(primary_key=True)
    to_unit: Mapped[str] = mapped_column(String(64))
    revision: Mapped[int] = mapped_column(server_default="0")


def revisions_of(session: Session, members: Collection[UUID]) -> dict[UUID, int]:
    query = select(KnownMember.member_id, KnownMember.revision)
    return dict(
        session.execute(query.where(is_among(session, KnownMember.member_id, members))).all()
    )


def is_void(model: Any) -> ColumnElement[bool]:
    """SQL condition: a row of `model` was copied from member data that has since been corrected.

    That is the case if the row's `revision` is lower than the member's latest revision.
    """
    return exists().where(
        KnownMember.member_id == model.member_id, KnownMember.revision > model.revision
    )


def mark_erased(session: Session, members: Collection[UUID]) -> None:
    rows = [{"member_id": member_id, "is_erased": True} for member_id in members]
    upsert_all(session, KnownMember, rows, "is_erased")


def erased_members(session: Session, members: Collection[UUID]) -> set[UUID]:
    query = select(KnownMember.member_id).where(is_among(session, KnownMember.member_id, members))
    return set(session.scalars(query.where(KnownMember.is_erased)))


def former_members(session: Session, members: Collection[UUID]) -> set[UUID]:
    return departed(session, MemberDeparture, members) | erased_members(session, members)


def departure_days(session: Session, members: Collection[UUID]) -> defaultdict[UUID, list[date]]:
    days: defaultdict[UUID, list[date]] = defaultdict(list)
    query = select(MembershipEnd).where(
        is_among(session, MembershipEnd.member_id, members), ~is_void(MembershipEnd)
    )
    for end in session.scalars(query):
        days[end.member_id].append(end.left_on)
    return days


def transfers_of(session: Session, members: Collection[UUID]) -> defaultdict[UUID, list[Transfer]]:
    """The transfers of each member, oldest first."""
    query = (
        select(Transfer)
        .where(is_among(session, Transfer.member_id, members), ~is_void(Transfer))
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
    query = select(MergedMember).where(
        is_among(session, MergedMember.member_id, members), is_merged
    )
    return {merged.member_id: merged.into_id for merged in session.scalars(query)}


def resolve_merged_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map each member id to the id of the surviving member after all merges.

    An unmerged member maps to their own id. A cycle of merges does not cause an endless loop.
    """
    ends = follow_merges(session, MergedMember, members)
    return {member_id: end.last_id for member_id, end in ends.items()}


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
    if revised := [event.data for event in events if event.data.revision]:
        highest = revisions_of(session, {each.member_id for each in revised})
        for each in revised:
            highest[each.member_id] = max(each.revision, highest[each.member_id])
        rows = [{"member_id": key, "revision": revision} for key, revision in highest.items()]
        upsert_all(session, KnownMember, rows, "revision")


def lock_known_members(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Lock these members until the commit, and return their ids after any merges.

    Members unknown to the training service are not locked.
    """
    current_ids = resolve_merged_ids(session, members)
    query = (
        select(KnownMember.member_id)
        .where(is_among(session, KnownMember.member_id, {*current_ids, *current_ids.values()}))
        .order_by(KnownMember.member_id)
    )
    # The savepoint is the connection's, so everything pending must be written before it.
    session.flush()
    with session.connection().begin_nested() as savepoint:
        session.execute(query.with_for_update())
        if resolve_merged_ids(session, members) == current_ids:
            return current_ids
        # A merge was committed during the wait, and its surviving member must be locked too.
        # The locks are released first, because taking one out of order could deadlock.
        savepoint.rollback()
    return lock_known_members(session, members)
