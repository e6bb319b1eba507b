"""Counts the distinct volunteers and workplaces in reports of voter conversations, per year."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from sqlalchemy import String, exists, func, select
from sqlalchemy.orm import InstrumentedAttribute, Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock, upsert_all
from infra.domain.organisation.units import Unit
from infra.events import outbox
from infra.events.versions import next_version
from infra.validation.fields import StrictInt, UnitCode, Version
from services.campaign.conversations.models import Conversation
from services.campaign.events import CampaignEvent

COUNTED_KINDS = ("party", "district", "branch")


class YearCount(Base):
    """The last published numbers of volunteers and workplaces for one unit and year."""

    __tablename__ = "year_count"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    year: Mapped[int] = mapped_column(primary_key=True)
    volunteers: Mapped[int]
    workplaces: Mapped[int]
    version: Mapped[int]


@dataclass(frozen=True, kw_only=True)
class YearCounted(CampaignEvent, subject="unit/{unit}"):
    """The number of distinct volunteers and workplaces in a year's conversation reports.

    The counts cover a unit and the units below it. They are published for the party, districts and
    branches whenever a count changes.
    """

    unit: UnitCode
    year: Annotated[int, StrictInt(1900, 9998)]
    volunteers: int
    workplaces: int
    version: Version


def years_to_count(session: Session, today: date) -> list[int]:
    """Return the years whose volunteers and workplaces need to be counted.

    The current year is always included. The previous year is included in January, and until both
    years have been counted, so that its last days are not lost if the job was down all January.
    """
    last_year = today.year - 1
    is_counted = all(
        session.scalar(select(exists().where(YearCount.year == year)))
        for year in (last_year, today.year)
    )
    return [today.year] if is_counted and today.month > 1 else [last_year, today.year]


def count_year(session: Session, year: int) -> int:
    """Recount each unit's volunteers and workplaces. Publish changes, and return their number."""
    advisory_lock(session, AdvisoryLock.YEARLY_COUNTS)
    published_rows = session.scalars(select(YearCount).where(YearCount.year == year))
    published = {row.unit: row for row in published_rows}
    volunteers = _count_distinct(session, Conversation.logged_by, year)
    workplaces = _count_distinct(session, Conversation.workplace, year)
    events = []
    for unit in sorted(published.keys() | volunteers.keys() | workplaces.keys()):
        row = published.get(unit)
        counts = (volunteers.get(unit, 0), workplaces.get(unit, 0))
        if row is None or counts != (row.volunteers, row.workplaces):
            version = next_version(session, row.version if row else None)
            events.append(
                YearCounted(
                    unit=unit,
                    year=year,
                    volunteers=counts[0],
                    workplaces=counts[1],
                    version=version,
                )
            )
    rows = [dict(vars(event)) for event in events]
    upsert_all(session, YearCount, rows, overwrite=["volunteers", "workplaces", "version"])
    outbox.append(session, *events)
    return len(events)


def _count_distinct(
    session: Session, column: InstrumentedAttribute[str | None], year: int
) -> dict[str, int]:
    """Count the distinct values of `column` in a year's conversations, by unit.

    Each count includes the units below. The database does the counting, because the values may not
    fit in memory.
    """
    # `path` pairs each unit with itself and with every unit above it: (1280, 1280), (1280, skane)
    # and (1280, SE).
    unit = select(Unit.code.label("unit"), Unit.code.label("ancestor")).cte("path", recursive=True)
    parent = select(unit.c.unit, Unit.parent).join(Unit, Unit.code == unit.c.ancestor)
    path = unit.union(parent.where(Unit.parent.is_not(None)))
    values = (
        select(Conversation.unit, column.label("value"))
        .where(
            Conversation.held_on.between(date(year, 1, 1), date(year, 12, 31)),
            column.is_not(None),
            Conversation.voided_at.is_(None),
        )
        .distinct()
        .subquery()
    )
    query = (
        select(path.c.ancestor, func.count(values.c.value.distinct()))
        .join(values, values.c.unit == path.c.unit)
        .join(Unit, Unit.code == path.c.ancestor)
        .where(Unit.kind.in_(COUNTED_KINDS))
        .group_by(path.c.ancestor)
    )
    return dict(session.execute(query).all())
