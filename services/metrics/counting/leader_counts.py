"""Counts members with an elected office, and how many of them were offered leader education.

The three measures are stocks: DUE counts the members in office, and OFFERED and TOOK_PART count
those among them who have had an offer or completed the course. A new officer is left out until
they have had an offer, or their deadline has passed. For example, with a deadline of six months:

    10 January    Anna is elected.              Nothing is counted yet.
    11 July       Her deadline has passed.      DUE +1
    1 September   She is offered the course.    OFFERED +1
    1 December    She leaves office.            DUE -1, OFFERED -1

`leader_education.py` stores the offices and offers from which this is worked out.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date, timedelta
from typing import Self
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database.queries import among_condition
from infra.domain.organisation.time_in_office import offer_deadlines
from infra.events.event import Event
from services.metrics.counting import obligations
from services.metrics.counting.counters import Increment
from services.metrics.counting.latest_state import LatestState
from services.metrics.counting.measures import Measure
from services.metrics.counting.obligations import CANCELLED_EVENT, LEADER_EDUCATION
from services.metrics.counting.officers import CountedRole
from services.metrics.counting.schemas import ObligationData

DUE = obligations.DUE.of(LEADER_EDUCATION)

OFFERED = obligations.MET.of(LEADER_EDUCATION)
"""The officers who have been offered leader education, even if the offer came late."""

TOOK_PART = obligations.TOOK_PART.of(LEADER_EDUCATION)


class CountedOffer(LatestState):
    __tablename__ = "counted_offer"

    member_id: Mapped[UUID] = mapped_column(index=True)
    offered_on: Mapped[date | None]
    completed_on: Mapped[date | None]

    @classmethod
    def from_event(cls, event: Event[ObligationData]) -> Self:
        data = event.data
        return cls(
            id=data.obligation_id,
            version=data.version,
            member_id=data.member_id,
            offered_on=None if event.type == CANCELLED_EVENT else data.offered_on,
            completed_on=None if event.type == CANCELLED_EVENT else data.completed_on,
        )


def leader_increments(session: Session, members: Collection[UUID]) -> list[Increment]:
    """Return everything that these members' stored offices and offers add to the counters."""
    first_days = _load_first_days(session, members)
    return [
        increment
        for member_id, offices in _load_offices(session, members).items()
        for increment in _increments(offices, first_days[member_id])
    ]


def _load_offices(session: Session, members: Collection[UUID]) -> dict[UUID, list[CountedRole]]:
    """Return each member's elected offices, in the order in which they started."""
    offices: dict[UUID, list[CountedRole]] = defaultdict(list)
    query = select(CountedRole).where(among_condition(session, CountedRole.member_id, members))
    for office in session.scalars(query.order_by(CountedRole.started_on, CountedRole.id)):
        if office.member_id is not None:
            offices[office.member_id].append(office)
    return offices


def _load_first_days(
    session: Session, members: Collection[UUID]
) -> dict[UUID, dict[Measure, date]]:
    """Return the day of each member's first offer (OFFERED) and first completion (TOOK_PART)."""
    first_days: dict[UUID, dict[Measure, date]] = defaultdict(dict)
    query = select(CountedOffer.member_id, CountedOffer.offered_on, CountedOffer.completed_on)
    query = query.where(among_condition(session, CountedOffer.member_id, members))
    for member_id, offered_on, completed_on in session.execute(query):
        earliest = first_days[member_id]
        for measure, day in ((OFFERED, offered_on), (TOOK_PART, completed_on)):
            if day is not None:
                earliest[measure] = min(day, earliest.get(measure, day))
    return first_days


def _increments(
    offices: Sequence[CountedRole], first_days: dict[Measure, date]
) -> Iterator[Increment]:
    """Yield one member's increments, by visiting each day on which their counts can change."""
    deadlines = offer_deadlines(offices)
    days = {day for office in offices for day in office.change_days}
    days.update(first_days.values())
    days.update(deadline + timedelta(days=1) for deadline in deadlines.values())
    before: set[tuple[str, Measure]] = set()
    for day in sorted(days):
        after = _counted_on(day, offices, first_days, deadlines)
        yield from (Increment(unit, measure, day, -1) for unit, measure in before - after)
        yield from (Increment(unit, measure, day, 1) for unit, measure in after - before)
        before = after


def _counted_on(
    day: date,
    offices: Sequence[CountedRole],
    first_days: dict[Measure, date],
    deadlines: dict[date, date],
) -> set[tuple[str, Measure]]:
    """Return the (unit, measure) pairs in which one member counts on `day`.

    A member with several offices is counted in the unit of the office that started first.
    `deadlines` maps the first day of each unbroken time in office to its deadline for an offer.
    """
    held_offices = [office for office in offices if office.is_held(day)]
    if not held_offices:
        return set()
    achieved = [measure for measure, first_day in first_days.items() if first_day <= day]
    in_office_since = max(start for start in deadlines if start <= day)
    can_still_be_offered = OFFERED not in achieved and day <= deadlines[in_office_since]
    if can_still_be_offered:
        return set()
    return {(held_offices[0].unit, measure) for measure in (DUE, *achieved)}
