"""Tracks which members have left the party. Events can arrive in any order."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any, NamedTuple
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import upsert_all
from infra.events.event import Event
from infra.validation.fields import UnitCode
from infra.validation.partial_dates import LONG_AGO, PartialDay, first_day


@dataclass(frozen=True, kw_only=True)
class MemberData:
    """The fields common to a member's events. A higher `revision` supersedes lower revisions."""

    member_id: UUID
    revision: int = 0


@dataclass(frozen=True, kw_only=True)
class JoinedData(MemberData):
    """The event data of a new membership.

    Never display `joined_on`: if only the year or month is known, it holds their first day.
    """

    unit: UnitCode
    joined_on: Annotated[date, PartialDay(post_load=first_day)] = LONG_AGO
    previous_left_on: date | None = None


@dataclass(frozen=True, kw_only=True)
class LeftData(MemberData):
    left_on: date
    rejoined: bool | None = None


class Departure:
    """Mixin for a table that records whether members have left the party.

    `left_on` is the member's latest departure, and `rejoined_after` is the latest departure after
    which they rejoined. Both default to `date.min`. The person is a former member if `left_on` is
    the later date.

    Events with a lower `revision` than the row are ignored.
    """

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    revision: Mapped[int]
    left_on: Mapped[date]
    rejoined_after: Mapped[date]


class _State(NamedTuple):
    revision: int = 0
    left_on: date = date.min
    rejoined_after: date = date.min

    @property
    def has_left(self) -> bool:
        return self.left_on > self.rejoined_after

    def combine(self, other: "_State") -> "_State":
        if self.revision != other.revision:
            return max(self, other)
        left_on = max(self.left_on, other.left_on)
        return _State(self.revision, left_on, max(self.rejoined_after, other.rejoined_after))


class Changes(NamedTuple):
    """The ids of members who left, rejoined, or had their departure voided."""

    left: set[UUID]
    rejoined: set[UUID]
    reinstated: set[UUID]


def affects_departures(event: Event[JoinedData | LeftData]) -> bool:
    """Whether the event can change the record of who has left. A first-time joining cannot."""
    return _state_of(event) != _State()


def store_departures(
    session: Session, model: Any, events: Sequence[Event[JoinedData | LeftData]]
) -> Changes:
    """Update the departures table from membership events, and return the changes.

    The caller must hold a lock on the affected members.
    """
    events = [event for event in events if affects_departures(event)]
    changes = Changes(set(), set(), set())
    if not events:
        return changes
    member_ids = {event.data.member_id for event in events}
    columns = [getattr(model, name) for name in _State._fields]
    stored = select(model.member_id, *columns).where(model.member_id.in_(member_ids))
    before = dict.fromkeys(member_ids, _State())
    before |= {member_id: _State(*values) for member_id, *values in session.execute(stored)}
    after = dict(before)
    for event in events:
        member_id = event.data.member_id
        after[member_id] = after[member_id].combine(_state_of(event))
    rows = [{"member_id": member_id, **state._asdict()} for member_id, state in after.items()]
    upsert_all(session, model, rows, overwrite=_State._fields)
    for member_id, state in after.items():
        earlier = before[member_id]
        if state.has_left and not earlier.has_left:
            changes.left.add(member_id)
        elif earlier.has_left and not state.has_left:
            has_rejoined = state.rejoined_after >= earlier.left_on
            (changes.rejoined if has_rejoined else changes.reinstated).add(member_id)
    return changes


def departed(session: Session, model: Any, member_ids: Collection[UUID]) -> set[UUID]:
    """Return the ids in `member_ids` of members who have left and not rejoined."""
    departed_condition = model.left_on > model.rejoined_after
    query = select(model.member_id).where(model.member_id.in_(member_ids), departed_condition)
    return set(session.scalars(query))


def _state_of(event: Event[JoinedData | LeftData]) -> _State:
    data = event.data
    if isinstance(data, LeftData):
        return _State(data.revision, data.left_on, data.left_on if data.rejoined else date.min)
    return _State(data.revision, date.min, data.previous_left_on or date.min)
