from datetime import date
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.errors import Conflict


class ConferenceYear(Base):
    """Maps a calendar year to its conference. There is at most one per year."""

    __tablename__ = "conference_year"

    year: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    activity_id: Mapped[UUID]


def reserve_conference_year(session: Session, activity_id: UUID, held_on: date | None) -> None:
    """Reserve a calendar year for a conference, and release its previous year.

    The year is taken from the date `held_on`. If `held_on` is None, no new year is reserved. Raises
    Conflict if another conference has reserved that year.
    """
    query = select(ConferenceYear.year).where(ConferenceYear.activity_id == activity_id)
    reserved_year = session.scalar(query)
    year = None if held_on is None else held_on.year
    if reserved_year == year:
        return
    if reserved_year is not None:
        session.execute(delete(ConferenceYear).where(ConferenceYear.activity_id == activity_id))
    row = {"year": year, "activity_id": activity_id}
    if year is not None and not insert_ignore(session, ConferenceYear, [row], "year"):
        raise Conflict(f"There is another conference in {year}. Change or cancel that one.")
