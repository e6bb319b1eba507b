"""Publishes how many memberships have lapsed or may yet lapse, so that goals can allow for them."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from sqlalchemy import ColumnElement, Integer, String, extract, func, select, true
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock, upsert_all
from infra.events import outbox
from infra.localisation import clock
from infra.validation.fields import StrictInt, UnitCode
from services.membership.events import MembershipEvent
from services.membership.member_details.fee_status import (
    departure_day,
    lapsed_before,
    last_paid_day,
    unpaid_for_condition,
)
from services.membership.member_details.member import Member

Change = Annotated[int, StrictInt(-1_000_000, 1_000_000)]


@dataclass(frozen=True, kw_only=True)
class LapsesCounted(MembershipEvent, subject="unit/{unit}"):
    """The number of a unit's members who have not renewed their membership fee changed.

    Use it to foresee departures. It counts the unit's own members whose fee has expired, or expires
    this year, by the month of their last paid day (or of a later move to the unit). `month` is that
    month's first day. `unrenewed` is the change in their number. `lapsed` is the change in how many
    of them have been unpaid for longer than the programme's `lapse_months`.

    For example, if a member whose fee expired on 31 March pays for another year in May, `month` is
    1 March and `unrenewed` is -1. Add up the events for a unit and month to get the current totals.
    """

    unit: UnitCode
    month: date
    unrenewed: Change
    lapsed: Change


class PublishedLapses(Base):
    """The sums of the `LapsesCounted` events that have been published for a unit and month."""

    __tablename__ = "published_lapses"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    month: Mapped[date] = mapped_column(primary_key=True)
    unrenewed: Mapped[int]
    lapsed: Mapped[int]


def count_by_month(
    session: Session, condition: ColumnElement[bool]
) -> dict[tuple[str, date], tuple[int, int]]:
    """Count the matching members who have not paid beyond this year.

    Maps (unit, first day of the departure's month) to (members, lapsed members).
    """
    next_year = date(clock.today().year + 1, 1, 1)
    members = select(Member.unit, Member.moved_on, last_paid_day().label("last_paid"))
    members = members.where(condition, unpaid_for_condition(next_year))
    member = members.cte().prefix_with("MATERIALIZED").c
    day = departure_day(member.last_paid, member.moved_on)
    groups = (member.unit, extract("year", day).cast(Integer), extract("month", day).cast(Integer))
    lapsed = func.count().filter(member.last_paid < lapsed_before())
    rows = session.execute(select(*groups, func.count(), lapsed).group_by(*groups))
    return {(row[0], date(row[1], row[2], 1)): (row[3], row[4]) for row in rows}


def publish_lapses(session: Session) -> None:
    """Publish how the numbers of unrenewed and lapsed members have changed since the last call."""
    advisory_lock(session, AdvisoryLock.LAPSE_COUNTS)
    stored = session.execute(select(*PublishedLapses.__table__.c))
    published = {(row[0], row[1]): (row[2], row[3]) for row in stored}
    current = count_by_month(session, true())
    rows = []
    events = []
    for unit, month in sorted(published.keys() | current.keys()):
        old = published.get((unit, month), (0, 0))
        new = current.get((unit, month), (0, 0))
        if old != new:
            rows.append(PublishedLapses(unit=unit, month=month, unrenewed=new[0], lapsed=new[1]))
            unrenewed = new[0] - old[0]
            lapsed = new[1] - old[1]
            events.append(LapsesCounted(unit=unit, month=month, unrenewed=unrenewed, lapsed=lapsed))
    upsert_all(session, PublishedLapses, rows, "unrenewed", "lapsed")
    outbox.append(session, *events)
