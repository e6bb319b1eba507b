"""This service's copy of each member's unit, and of which members left or were erased or merged.

The membership service's events fill the tables, and can arrive in any order. Phones also keep
sending the id of a merged or erased member long afterwards, so an id is resolved before it is used.
If Anna's record was merged into Bo's, and Cilla was erased:

    resolve_member_ids([Anna, Bo, Cilla])   {Anna: Bo, Bo: Bo, Cilla: None}
    with_merged_ids([Bo])                   {Bo, Anna}

One advisory lock, MEMBER_MERGES, keeps such answers valid until the commit. Event handlers take it
exclusively, and requests take it shared, with `lock_merges`.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple, TypeVar
from uuid import UUID

from sqlalchemy import String, bindparam, delete, exists, func, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Forbidden, recheck_after_pending_events, unknown_member
from infra.database import AdvisoryLock, Base, UtcDateTime, advisory_lock, insert_ignore, upsert_all
from infra.domain.organisation.departures import (
    Changes,
    Departure,
    JoinedData,
    LeftData,
    MemberData,
    affects_departures,
    departed,
    store_departures,
)
from infra.domain.organisation.merges import follow_merges, with_duplicates
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.programme.tree import Tree
from infra.security.caller import Caller

Data = TypeVar("Data", bound=MemberData)


class MemberUnit(Base):
    """A member's unit according to one membership event. `since` is the start date.

    A member can have several rows. When they are sorted by (`revision`, `since`, `event_id`), the
    last row gives the current unit. `recorded_at` is the event's time, which officers cannot
    choose.
    """

    __tablename__ = "member_unit"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    event_id: Mapped[UUID] = mapped_column(primary_key=True)
    since: Mapped[date]
    revision: Mapped[int] = mapped_column(server_default="0")
    unit: Mapped[str] = mapped_column(String(64))
    # A consultation asks those who were in the unit when it opened. It goes by this time, because
    # an officer could backdate `since` in order to add voters.
    recorded_at: Mapped[datetime] = mapped_column(UtcDateTime)


class MemberConfirmation(Base):
    """When the party verified a member, as by a payment. After a rejoin, the latest row applies."""

    __tablename__ = "member_confirmation"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    confirmed_at: Mapped[datetime] = mapped_column(UtcDateTime, primary_key=True)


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
    # Orders a member's merges and undoings, whose events can arrive in any order. Only an undoing
    # raises the revision, so the true order is: merge 0, undoing 1, merge 1, undoing 2.
    revision: Mapped[int] = mapped_column(server_default="0")

    @property
    def is_erased(self) -> bool:
        return self.into_id is None


# `left_on` is a member's latest departure, and `rejoined_after` is the date of the latest departure
# from which they came back, or `date.min`. The member has left if `left_on` is the later date.
class MemberDeparture(Departure, Base):
    __tablename__ = "member_departure"


# Merges and erasures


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


def own_ids(session: Session, member_id: UUID) -> set[UUID]:
    """Return the ids whose secret data, such as written proposals, the member may see as their own.

    This is `with_merged_ids` without the merges that can still be undone, because a mistaken merge
    would show the member another person's data.
    """
    final_merge_condition = MergeOrErasure.merged_on < clock.today() - RETENTION.merged_duplicates
    return with_duplicates(session, MergeOrErasure, [member_id], final_merge_condition)


def store_erased(session: Session, member_ids: Collection[UUID]) -> None:
    """Mark these members as erased. Members merged into them count as erased too."""
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    rows = [{"member_id": member_id, "into_id": None} for member_id in member_ids]
    upsert_all(session, MergeOrErasure, rows, overwrite=["into_id"])


def store_merge(session: Session, member_id: UUID, into_id: UUID, revision: int = 0) -> None:
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    row = {
        "member_id": member_id,
        "into_id": into_id,
        "revision": revision,
        "merged_on": clock.today(),
    }
    upsert_all(session, MergeOrErasure, [row], overwrite=["into_id", "revision", "merged_on"])


def lock_and_check_erased(session: Session, member_id: UUID) -> bool:
    """Block erasures until the commit, and return whether this member or prospect was erased."""
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    return resolve_member_ids(session, [member_id])[member_id] is None


def is_merge_outdated(session: Session, member_id: UUID, revision: int) -> bool:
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


# Units, departures and confirmations


def store_membership_changes(
    session: Session, events: Sequence[Event[JoinedData | LeftData]]
) -> Changes:
    """Store joins and departures, and return who left, rejoined or had a departure voided."""
    if any(affects_departures(event) for event in events):
        advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    return store_departures(session, MemberDeparture, events)


def has_left(session: Session, member_id: UUID) -> bool:
    """Return whether the member has left the party or was erased.

    For a merged member, the surviving member is checked.
    """
    current_id = resolve_member_ids(session, [member_id])[member_id]
    if current_id is None:
        return True
    return current_id in departed(session, MemberDeparture, [current_id])


def store_units(
    session: Session, events: Sequence[Event[Data]], place_of: Callable[[Data], tuple[date, str]]
) -> None:
    """Store which unit each event puts a member in. `place_of` returns (start date, unit)."""
    rows = []
    for event in events:
        data = event.data
        since, unit = place_of(data)
        rows.append(
            {
                "member_id": data.member_id,
                "event_id": event.id,
                "since": since,
                "revision": data.revision,
                "unit": unit,
                "recorded_at": datetime.fromisoformat(event.time),
            }
        )
    insert_ignore(session, MemberUnit, rows, returning="event_id")


def store_confirmations(session: Session, times: Iterable[tuple[UUID, datetime | None]]) -> None:
    """Store each (member id, time of confirmation). Unconfirmed members, with None, are skipped."""
    rows = [{"member_id": member_id, "confirmed_at": at} for member_id, at in set(times) if at]
    insert_ignore(session, MemberConfirmation, rows, returning="member_id")


def units_of_members(session: Session, member_ids: Iterable[UUID]) -> dict[UUID, str]:
    """Return each member's latest unit. Unknown ids are left out."""
    query = (
        select(MemberUnit.member_id, MemberUnit.unit)
        .where(MemberUnit.member_id.in_(member_ids))
        .order_by(MemberUnit.revision, MemberUnit.since, MemberUnit.event_id)
    )
    # The rows come oldest first, so each member's latest unit overwrites the earlier ones.
    return dict(session.execute(query).all())


def resolve_known_members(
    session: Session, ids_by_field: Mapping[str, UUID]
) -> dict[UUID, UUID | None]:
    """Resolve merged ids like `resolve_member_ids`, but reject unknown members.

    `ids_by_field` has the ids from a request, such as {"member_ids.0": Anna}. Raises Invalid,
    naming each field that holds an unknown id.
    """
    current_ids = resolve_member_ids(session, set(ids_by_field.values()))
    # A merged or erased id is known for that reason. Any other id is known if it has a unit.
    unchanged = {member_id for member_id, current in current_ids.items() if current == member_id}
    unknown = unchanged - units_of_members(session, unchanged).keys()
    if unknown:
        fields = [field for field, member_id in ids_by_field.items() if member_id in unknown]
        raise unknown_member(*fields)
    return current_ids


# These queries run in most of a member's requests, so they are built only once.
_LATEST_UNIT = (
    select(MemberUnit.unit)
    .where(MemberUnit.member_id == bindparam("id"))
    .order_by(MemberUnit.revision.desc(), MemberUnit.since.desc(), MemberUnit.event_id.desc())
    .limit(1)
)
_RECORDED_UNIT = _LATEST_UNIT.where(MemberUnit.recorded_at <= bindparam("at"))


def unit_recorded_at(session: Session, member_id: UUID, at: datetime) -> str | None:
    """Return the unit that the register showed at an instant, ignoring later corrections."""
    return session.scalar(_RECORDED_UNIT, {"id": member_id, "at": at})


_LATEST_CONFIRMATION = select(func.max(MemberConfirmation.confirmed_at)).where(
    MemberConfirmation.member_id == bindparam("id")
)
_HAS_LEFT_CONDITION = exists().where(
    MemberDeparture.member_id == bindparam("id"),
    MemberDeparture.left_on > MemberDeparture.rejoined_after,
)
_MEMBER_STATUS = select(
    _LATEST_UNIT.scalar_subquery(), _LATEST_CONFIRMATION.scalar_subquery(), _HAS_LEFT_CONDITION
)


class CurrentMember(NamedTuple):
    """A member who has not left. `unit` is None until their `member_joined` event has arrived."""

    id: UUID
    unit: str | None
    confirmed_at: datetime | None

    def require_unit(self) -> str:
        if self.unit is None:
            raise unknown_member()
        return self.unit

    def require_confirmed_unit(self) -> str:
        unit = self.require_unit()
        if self.confirmed_at is None:
            raise recheck_after_pending_events(
                Forbidden(
                    "Your membership is not confirmed yet. Ask your branch to confirm it.",
                    code="membership_unconfirmed",
                )
            )
        return unit

    def confirmed_path(self, tree: Tree) -> tuple[str, ...]:
        """Return the member's unit and its ancestors, or () if the party has not verified them."""
        return tree.path(self.unit) if self.unit and self.confirmed_at else ()


def find_current_member(session: Session, member_id: UUID) -> CurrentMember | None:
    """Return the member that the id leads to after merges, or None if they left or were erased."""
    current_id = resolve_member_ids(session, [member_id])[member_id]
    if current_id is None:
        return None
    unit, confirmed_at, has_departed = session.execute(_MEMBER_STATUS, {"id": current_id}).one()
    return None if has_departed else CurrentMember(current_id, unit, confirmed_at)


def signed_in_member(session: Session, caller: Caller) -> CurrentMember:
    """Return the member who is calling. Raises Forbidden unless they are a current member."""
    member = find_current_member(session, caller.require_person().member_id)
    if member is None:
        raise recheck_after_pending_events(
            Forbidden(
                "You have left the party. Join again to use these pages.", code="membership_ended"
            )
        )
    return member


# E-mail addresses that somebody else has changed


# Whoever changes a member's e-mail address could sign in and vote as that member. The member
# therefore cannot answer the consultations that were already open at the change.
class ImposedAddress(Base):
    """When somebody else changed the e-mail address or number with which a member signs in."""

    __tablename__ = "imposed_address"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    changed_at: Mapped[datetime] = mapped_column(UtcDateTime, primary_key=True)


def store_imposed_addresses(session: Session, times: Iterable[tuple[UUID, datetime]]) -> None:
    rows = [{"member_id": member_id, "changed_at": at} for member_id, at in set(times)]
    insert_ignore(session, ImposedAddress, rows, returning="member_id")


_LAST_IMPOSED = select(func.max(ImposedAddress.changed_at)).where(
    ImposedAddress.member_id == bindparam("id")
)


def has_imposed_address(session: Session, member_ids: Collection[UUID], since: datetime) -> bool:
    """Return whether somebody else has changed how one of these members signs in, after `since`.

    The member's own later changes do not undo this, because the other person could have made them.
    """
    times = (session.scalar(_LAST_IMPOSED, {"id": member_id}) for member_id in member_ids)
    return any(at is not None and at > since for at in times)


# Deleting the copies of an erased member


def delete_known_members(session: Session, member_ids: Collection[UUID]) -> None:
    for model in (MemberUnit, MemberConfirmation, MemberDeparture, ImposedAddress):
        session.execute(delete(model).where(model.member_id.in_(member_ids)))


def forget_erased(session: Session, member_ids: Collection[UUID]) -> None:
    """Delete the rows that late events have stored about any erased members among `member_ids`.

    A handler calls this after it has stored its events, as its last step, because the exclusive
    lock makes requests wait from here until the commit.
    """
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    query = select(MergeOrErasure.member_id).where(
        MergeOrErasure.member_id.in_(member_ids), MergeOrErasure.into_id.is_(None)
    )
    erased_ids = session.scalars(query).all()
    if erased_ids:
        delete_known_members(session, erased_ids)
