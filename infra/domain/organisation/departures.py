"""Keeps a service's copy of who has left the party, from `member_joined` and `member_left` events.

Events can arrive in any order, so a member's row holds only the latest dates that they have named.
A correction publishes the member's history again with a higher revision, which replaces the row.
For example, Anna leaves on 1 March. She then either rejoins, or her departure is voided:

    event                                    revision  left_on  rejoined_after  change
    member_left                              0         1 March  NEVER           left
    member_joined, previous_left_on 1 March  0         1 March  1 March         rejoined
    or her first member_joined again         1         NEVER    NEVER           reinstated
"""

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

NEVER = date.min
"""Stands for "no such departure". It is earlier than every real day."""


@dataclass(frozen=True, kw_only=True)
class MemberData:
    """The fields common to a member's events. A higher `revision` supersedes lower revisions."""

    member_id: UUID
    revision: int = 0

    @property
    def is_correction(self) -> bool:
        """Whether the member's history has been corrected. Until then, the revision is 0."""
        return bool(self.revision)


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
    # True if a correction repeats a departure after which the member rejoined. Otherwise absent.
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
    """The values of a `Departure` row, or what one event says about them."""

    revision: int = 0
    left_on: date = NEVER
    rejoined_after: date = NEVER

    @property
    def has_left(self) -> bool:
        return self.left_on > self.rejoined_after

    def combine(self, other: "_State") -> "_State":
        """Return the state with the higher revision, or else the later of each date."""
        if self.revision > other.revision:
            return self
        if other.revision > self.revision:
            return other
        return _State(
            revision=self.revision,
            left_on=max(self.left_on, other.left_on),
            rejoined_after=max(self.rejoined_after, other.rejoined_after),
        )


_NEVER_LEFT = _State()
"""The state of a member who has no row, because they have neither left nor been corrected."""


class Changes(NamedTuple):
    """The ids of members who left, rejoined, or had their departure voided."""

    left: set[UUID]
    rejoined: set[UUID]
    reinstated: set[UUID]


def affects_departures(event: Event[JoinedData | LeftData]) -> bool:
    """Whether the event can change the record of who has left. A first-time joining cannot."""
    return _state_of(event) != _NEVER_LEFT


def store_departures(
    session: Session, model: Any, events: Sequence[Event[JoinedData | LeftData]]
) -> Changes:
    """Update the departures table from membership events, and return the changes.

    `model` is the service's table with the columns of `Departure`. The caller must hold a lock on
    the affected members.
    """
    events = [event for event in events if affects_departures(event)]
    if not events:
        return Changes(left=set(), rejoined=set(), reinstated=set())
    before = _load_states(session, model, {event.data.member_id for event in events})
    after = dict(before)
    for event in events:
        member_id = event.data.member_id
        after[member_id] = after[member_id].combine(_state_of(event))
    rows = [{"member_id": member_id, **state._asdict()} for member_id, state in after.items()]
    upsert_all(session, model, rows, overwrite=_State._fields)
    return _changes_between(before, after)


def _load_states(session: Session, model: Any, member_ids: set[UUID]) -> dict[UUID, _State]:
    states = dict.fromkeys(member_ids, _NEVER_LEFT)
    query = select(model.member_id, model.revision, model.left_on, model.rejoined_after)
    for row in session.execute(query.where(model.member_id.in_(member_ids))):
        states[row.member_id] = _State(row.revision, row.left_on, row.rejoined_after)
    return states


def _changes_between(before: dict[UUID, _State], after: dict[UUID, _State]) -> Changes:
    changes = Changes(left=set(), rejoined=set(), reinstated=set())
    for member_id, new in after.items():
        old = before[member_id]
        if new.has_left == old.has_left:
            continue
        if new.has_left:
            changes.left.add(member_id)
        elif new.rejoined_after >= old.left_on:
            changes.rejoined.add(member_id)
        else:
            # The departure has gone without a new membership after it, so it was voided.
            changes.reinstated.add(member_id)
    return changes


def departed(session: Session, model: Any, member_ids: Collection[UUID]) -> set[UUID]:
    """Return the ids in `member_ids` of members who have left and not rejoined."""
    departed_condition = model.left_on > model.rejoined_after
    query = select(model.member_id).where(model.member_id.in_(member_ids), departed_condition)
    return set(session.scalars(query))


def _state_of(event: Event[JoinedData | LeftData]) -> _State:
    data = event.data
    if isinstance(data, LeftData):
        rejoined_after = data.left_on if data.rejoined else NEVER
        return _State(data.revision, left_on=data.left_on, rejoined_after=rejoined_after)
    return _State(data.revision, left_on=NEVER, rejoined_after=data.previous_left_on or NEVER)
