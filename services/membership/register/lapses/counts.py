"""Publishes how many memberships have lapsed or may yet lapse, so that goals can allow for them."""

from collections import Counter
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
    lapsed_before,
    lapsed_condition,
    last_paid_day,
    unpaid_for_condition,
)
from services.membership.member_details.member import Member, Transfer
from services.membership.member_details.transfers import unit_on

Change = Annotated[int, StrictInt(-1_000_000, 1_000_000)]


@dataclass(frozen=True, kw_only=True)
class LapsesCounted(MembershipEvent, subject="unit/{unit}"):
    """The number of a unit's members who have not renewed their membership fee changed.

    Use it to foresee departures. It counts the members whose fee has expired, or expires this year,
    by the month of their last paid day and the unit that they belonged to then. `month` is that
    month's first day. `unrenewed` is the change in their number. `lapsed` is the change in how many
    of them have been unpaid for longer than the programme's `lapse_months`.

    For example, if a member whose fee expired on 31 March pays for another year in May, `month` is
    1 March and `unrenewed` is -1. Add up the events for a unit and month to get the current totals.

    Lapsed members can be transferred after their last paid day, as when units merge. `lapsed_moved`
    is the change in how many moved into the unit in `month`, minus how many moved out of it.
    """

    unit: UnitCode
    month: date
    unrenewed: Change
    lapsed: Change
    lapsed_moved: Change


class PublishedLapses(Base):
    """The sums of the `LapsesCounted` events that have been published for a unit and month."""

    __tablename__ = "published_lapses"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    month: Mapped[date] = mapped_column(primary_key=True)
    unrenewed: Mapped[int]
    lapsed: Mapped[int]
    lapsed_moved: Mapped[int]


def count_by_month(
    session: Session, condition: ColumnElement[bool]
) -> dict[tuple[str, date], tuple[int, int]]:
    """Count the matching members who have not paid beyond this year.

    Maps (unit on the last paid day, first day of that month) to (members, lapsed members).
    """
    next_year = date(clock.today().year + 1, 1, 1)
    members = select(Member.id, Member.unit, last_paid_day().label("last_paid"))
    members = members.where(condition, unpaid_for_condition(next_year))
    # MATERIALIZED makes the database compute `last_paid` once, although it is used several times.
    unpaid = members.cte().prefix_with("MATERIALIZED").c
    unit_then = unit_on(unpaid.last_paid, unpaid).label("unit")
    member = select(unit_then, unpaid.last_paid).subquery().c
    day = member.last_paid
    groups = (member.unit, extract("year", day).cast(Integer), extract("month", day).cast(Integer))
    lapsed_count = func.count().filter(member.last_paid < lapsed_before())
    rows = session.execute(select(*groups, func.count(), lapsed_count).group_by(*groups))
    return {
        (unit, date(year, month, 1)): (unrenewed, lapsed)
        for unit, year, month, unrenewed, lapsed in rows
    }


def _count_lapsed_moves(session: Session) -> Counter[tuple[str, date]]:
    """Count the lapsed members' net transfers after their last paid day, by unit and month."""
    groups = (Transfer.from_unit, Transfer.to_unit, Transfer.on)
    query = select(*groups, func.count()).join_from(Transfer, Member)
    query = query.where(lapsed_condition(), Transfer.on > last_paid_day())
    moves = Counter[tuple[str, date]]()
    for from_unit, to_unit, day, count in session.execute(query.group_by(*groups)):
        month = day.replace(day=1)
        moves[from_unit, month] -= count
        moves[to_unit, month] += count
    return moves


def publish_lapses(session: Session) -> None:
    """Publish how the numbers of unrenewed and lapsed members have changed since the last call."""
    advisory_lock(session, AdvisoryLock.LAPSE_COUNTS)
    stored = session.execute(select(*PublishedLapses.__table__.c))
    published = {(row[0], row[1]): (row[2], row[3], row[4]) for row in stored}
    current = count_by_month(session, true())
    moves = _count_lapsed_moves(session)
    rows = []
    events = []
    for unit, month in sorted(published.keys() | current.keys() | moves.keys()):
        old_unrenewed, old_lapsed, old_moved = published.get((unit, month), (0, 0, 0))
        unrenewed, lapsed = current.get((unit, month), (0, 0))
        moved = moves[unit, month]
        if unrenewed == old_unrenewed and lapsed == old_lapsed and moved == old_moved:
            continue
        row = PublishedLapses(
            unit=unit, month=month, unrenewed=unrenewed, lapsed=lapsed, lapsed_moved=moved
        )
        rows.append(row)
        event = LapsesCounted(
            unit=unit,
            month=month,
            unrenewed=unrenewed - old_unrenewed,
            lapsed=lapsed - old_lapsed,
            lapsed_moved=moved - old_moved,
        )
        events.append(event)
    upsert_all(session, PublishedLapses, rows, overwrite=["unrenewed", "lapsed", "lapsed_moved"])
    outbox.append(session, *events)
