"""Training's copy of what membership's events have said about each member.

Events can arrive in any order, so each joining, departure, transfer and merge is stored as a row of
its own. `load_members` puts a member's rows together as a `Member`.

A correction in the register publishes the member's history again with a higher `revision`, and the
rows with a lower revision are then ignored. For example, Anna joins and leaves (revision 0). A
registrar voids the departure, so her joining is published again (revision 1). The stored departure
still has revision 0, and no longer counts.

To avoid deadlocks, lock members before locking course sessions or obligations.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from datetime import date
from typing import Any, NamedTuple
from uuid import UUID

from sqlalchemy import ColumnElement, String, exists, false, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.database.queries import among_condition
from infra.domain.organisation.departures import Departure, MemberData, departed
from infra.domain.organisation.merges import Merge, MergeData, follow_merges
from infra.events.event import Event

NOT_ENDED = date.max
"""The end of a membership that still lasts. It is later than every real day."""

NO_MEMBERSHIP = date.min
"""The `last_end` of an id without a valid membership. It is earlier than every real day."""


class KnownMember(Base):
    """A row per member, which is locked while the training that they are owed is updated.

    `revision` is the highest revision among the member's events.
    """

    __tablename__ = "known_member"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    revision: Mapped[int] = mapped_column(server_default="0")
    is_erased: Mapped[bool] = mapped_column(server_default=false())


# One row per member, which says whether they are a former member now. Seats depend on this table.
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


# One row per departure, which says when each membership ended. Obligations depend on this table.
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


class _Recency(NamedTuple):
    """A sort key for a member's memberships, in which the latest membership is the greatest."""

    revision: int
    ended_on: date
    joined_on: date
    event_id: UUID


@dataclass(kw_only=True)
class Member:
    """What membership's events have said about one member. The defaults describe an unknown id.

    `merged` means that this id is a duplicate, which was merged into another member.

    Departures and transfers that were later corrected are left out, and transfers are oldest first.
    `starts` includes corrected rows, so that `unit` is known before their replacements arrive.
    """

    revision: int = 0
    erased: bool = False
    merged: bool = False
    starts: list[MembershipStart] = field(default_factory=list)
    departure_days: set[date] = field(default_factory=set)
    transfers: list[Transfer] = field(default_factory=list)

    @property
    def unit(self) -> str | None:
        """The unit of the latest membership, even if it has ended. An erased member has none."""
        if self.erased or not self.starts:
            return None
        start = max(self.starts, key=self._recency_of)
        moves = self.transfers_during(start.joined_on, start.previous_left_on)
        return moves[-1].to_unit if moves else start.unit

    @property
    def last_end(self) -> date:
        """The day on which the latest membership ended, or NOT_ENDED for a current member.

        It is NO_MEMBERSHIP for an unknown id, a merged duplicate or a voided membership.
        """
        if self.merged:
            return NO_MEMBERSHIP
        ends = [self._end_of(start) for start in self.starts if start.revision >= self.revision]
        return max(ends, default=NO_MEMBERSHIP)

    def is_member_after(self, day: date) -> bool:
        """Whether the person is still a member, or left later than `day`."""
        return self.last_end > day

    def membership_end(self, joined_on: date, previous_left_on: date | None) -> date:
        """Return the day on which the membership that began on `joined_on` ended, or NOT_ENDED.

        `previous_left_on` is the day the member's previous membership ended. It is needed because a
        member can leave and rejoin on the same day. If Anna does so on 3 May, that departure must
        not also end the membership that began on 3 May.
        """
        ends = [day for day in self.departure_days if day >= joined_on]
        if previous_left_on is not None:
            ends = [day for day in ends if day > previous_left_on]
        return min(ends, default=NOT_ENDED)

    def transfers_during(self, joined_on: date, previous_left_on: date | None) -> list[Transfer]:
        """Return the transfers of the membership that `membership_end` identifies in this way.

        If Anna leaves and rejoins on 3 May, a transfer on that day belongs to the old membership if
        it was published before the new one began, and otherwise to the new one.
        """
        end = self.membership_end(joined_on, previous_left_on)
        moves = [move for move in self.transfers if joined_on <= move.moved_on <= end]
        for start in self.starts:
            day = start.joined_on
            if day == start.previous_left_on and start.revision >= self.revision:
                is_new = day == joined_on == previous_left_on
                moves = [
                    move
                    for move in moves
                    if move.moved_on != day or (move.event_id > start.event_id) == is_new
                ]
        return moves

    def _end_of(self, start: MembershipStart) -> date:
        return self.membership_end(start.joined_on, start.previous_left_on)

    def _recency_of(self, start: MembershipStart) -> _Recency:
        return _Recency(start.revision, self._end_of(start), start.joined_on, start.event_id)


def _current_revision_condition(model: type[MembershipEnd | Transfer]) -> ColumnElement[bool]:
    return (model.member_id == KnownMember.member_id) & (model.revision >= KnownMember.revision)


# A member has only a few rows in each table, so one join is cheaper than a query for each.
_SELECT_MEMBER_ROWS = (
    select(KnownMember, MergedMember, MembershipStart, MembershipEnd.left_on, Transfer)
    .select_from(KnownMember)
    .outerjoin(MergedMember, MergedMember.member_id == KnownMember.member_id)
    .outerjoin(MembershipStart, MembershipStart.member_id == KnownMember.member_id)
    .outerjoin(MembershipEnd, _current_revision_condition(MembershipEnd))
    .outerjoin(Transfer, _current_revision_condition(Transfer))
    .order_by(Transfer.moved_on, Transfer.event_id)
    .execution_options(populate_existing=True)
)


def load_members(session: Session, ids: Collection[UUID]) -> dict[UUID, Member]:
    members = {member_id: Member() for member_id in ids}
    query = _SELECT_MEMBER_ROWS.where(among_condition(session, KnownMember.member_id, ids))
    # The join gives a row for each combination, so the same start or transfer can come repeatedly.
    for known, merge, start, left_on, transfer in session.execute(query):
        member = members[known.member_id]
        member.revision = known.revision
        member.erased = known.is_erased
        # A merge that was undone is stored as a merge of the member into their own id.
        member.merged = merge is not None and merge.into_id != known.member_id
        if start and start not in member.starts:
            member.starts.append(start)
        if left_on:
            member.departure_days.add(left_on)
        if transfer and transfer not in member.transfers:
            member.transfers.append(transfer)
    return members


def unit_of(session: Session, member_id: UUID) -> str | None:
    return load_members(session, [member_id])[member_id].unit


def void_condition(model: Any) -> ColumnElement[bool]:
    """SQL condition: a row of `model` was copied from member data that has since been corrected.

    That is the case if the row's `revision` is lower than the member's latest revision.
    """
    return exists().where(
        KnownMember.member_id == model.member_id, KnownMember.revision > model.revision
    )


def mark_erased(session: Session, members: Collection[UUID]) -> None:
    rows = [{"member_id": member_id, "is_erased": True} for member_id in members]
    upsert_all(session, KnownMember, rows, overwrite=["is_erased"])


def erased_members(session: Session, members: Collection[UUID]) -> set[UUID]:
    query = select(KnownMember.member_id).where(
        among_condition(session, KnownMember.member_id, members)
    )
    return set(session.scalars(query.where(KnownMember.is_erased)))


def former_members(session: Session, members: Collection[UUID]) -> set[UUID]:
    """Return those of the members who have left without rejoining, or have been erased."""
    return departed(session, MemberDeparture, members) | erased_members(session, members)


def resolve_merged_ids(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Map each member id to the id of the surviving member after all merges.

    An unmerged member maps to their own id. A cycle of merges does not cause an endless loop.
    """
    ends = follow_merges(session, MergedMember, members)
    return {member_id: end.last_id for member_id, end in ends.items()}


def create_and_lock_members(session: Session, members: Collection[UUID]) -> None:
    """Lock these members until the commit, creating rows for unknown members.

    Without the lock, two replicas could handle events about the same member concurrently and miss
    each other's changes. This is for event handlers. Requests use `lock_and_follow_merges`.
    """
    rows = [{"member_id": member_id} for member_id in members]
    # Overwriting an id with itself changes nothing, but locks a row that already exists.
    upsert_all(session, KnownMember, rows, overwrite=["member_id"])


def store_revisions(session: Session, events: Iterable[Event[MemberData | MergeData]]) -> None:
    """Store the highest event revision seen for each member.

    Data from lower revisions is then ignored. The members must already be locked.
    """
    revised = [event.data for event in events if event.data.revision]  # 0 means never corrected.
    if revised:
        members = load_members(session, {change.member_id for change in revised})
        highest = {member_id: member.revision for member_id, member in members.items()}
        for change in revised:
            highest[change.member_id] = max(change.revision, highest[change.member_id])
        rows = [{"member_id": key, "revision": revision} for key, revision in highest.items()]
        upsert_all(session, KnownMember, rows, overwrite=["revision"])


def lock_and_follow_merges(session: Session, members: Collection[UUID]) -> dict[UUID, UUID]:
    """Lock these members until the commit, and map each id to the member's id after any merges.

    For example, if Bo was merged into Anna, asking for Bo locks both and returns `{Bo: Anna}`.
    Unknown ids get no row and no lock, and map to themselves.
    """
    # Flush now. The ORM does not know of the savepoint below, so it could otherwise write its
    # pending changes inside the savepoint, and a rollback would lose them.
    session.flush()
    locked = set(members)
    while True:
        query = select(KnownMember.member_id).where(
            among_condition(session, KnownMember.member_id, locked)
        )
        with session.connection().begin_nested() as savepoint:
            session.execute(query.order_by(KnownMember.member_id).with_for_update())
            current_ids = resolve_merged_ids(session, members)
            if locked.issuperset(current_ids.values()):
                return current_ids
            # The surviving member of a merge must be locked too. Release the locks and take them
            # all again in id order, because taking one out of order could deadlock.
            savepoint.rollback()
        locked.update(current_ids.values())
