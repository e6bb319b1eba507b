"""This service's copy of who is a member: their unit, their confirmation and whether they left.

The membership service's events fill the tables, and can arrive in any order. Most routes only need
`signed_in_member`. `member_merges.py` has the copy of merges and erasures, and explains the lock
MEMBER_MERGES, which also makes departures wait for the requests in progress.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple, TypeVar
from uuid import UUID

from sqlalchemy import String, bindparam, delete, exists, false, func, select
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
from infra.events.event import Event
from infra.programme.tree import Tree
from infra.security.caller import Caller
from services.campaign.imposed_addresses import ImposedAddress
from services.campaign.member_merges import MergeOrErasure, resolve_member_ids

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
    """When the party verified a member, as by a payment. After a rejoin, the latest row applies.

    A voided row stays, so that the confirmation's own event is ignored if it arrives later.
    """

    __tablename__ = "member_confirmation"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    confirmed_at: Mapped[datetime] = mapped_column(UtcDateTime, primary_key=True)
    is_voided: Mapped[bool] = mapped_column(server_default=false())


# A member has left if `left_on` is later than `rejoined_after`. For example, Anna leaves on 1 May,
# so `left_on` is 1 May, while `rejoined_after` still has its default, `date.min`. When she rejoins,
# `rejoined_after` also becomes 1 May: the departure from which she came back.
class MemberDeparture(Departure, Base):
    __tablename__ = "member_departure"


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


def void_confirmations(session: Session, times: Iterable[tuple[UUID, datetime]]) -> None:
    """Mark each (member id, time of confirmation) as a mistake."""
    rows = [
        {"member_id": member_id, "confirmed_at": at, "is_voided": True}
        for member_id, at in set(times)
    ]
    upsert_all(session, MemberConfirmation, rows, overwrite=["is_voided"])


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


# The queries below run in most of a member's requests, so they are built only once.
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
    MemberConfirmation.member_id == bindparam("id"), ~MemberConfirmation.is_voided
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
