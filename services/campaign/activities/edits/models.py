"""The table of recent edits, which are kept only so that they can be undone."""

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from itertools import takewhile
from typing import Any
from uuid import UUID

from sqlalchemy import JSON, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime
from infra.localisation import clock
from services.campaign.activities.models import Activity

LIFETIME = timedelta(days=1)
MAX_EDITS = 20
"""How many of a series' latest edits are kept. An undo replays all the later ones."""


class ActivityEdit(Base):
    """One request that changed or cancelled dates of a series. A single activity counts as one.

    `number` gives the order within the series. `edit_id` is the caller's name for the edit. A form
    that is corrected after a lost response sends it twice, and both requests are undone together.

    `states_before` has each date's state, by its id. `leader_ids` repeats the members who are named
    there or in `request`, so that an export or an erasure finds the row.
    """

    __tablename__ = "activity_edit"

    series_id: Mapped[UUID] = mapped_column(primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    edit_id: Mapped[UUID]
    activity_id: Mapped[UUID]
    made_at: Mapped[datetime] = mapped_column(UtcDateTime)
    request: Mapped[dict[str, Any]] = mapped_column(JSON)
    states_before: Mapped[dict[str, Any]] = mapped_column(JSON)
    leader_ids: Mapped[list[str]] = mapped_column(JSON)
    # The responses, which a repeated request gets again.
    result: Mapped[dict[str, Any]] = mapped_column(JSON)
    undo_result: Mapped[dict[str, Any] | None] = mapped_column(JSON(none_as_null=True))


def edits_of_series(session: Session, activity: Activity) -> list[ActivityEdit]:
    """Return the edits of a locked series, oldest first."""
    query = select(ActivityEdit).filter_by(series_id=activity.series_id or activity.id)
    return list(session.scalars(query.order_by(ActivityEdit.number)))


def store_edit(session: Session, edit: ActivityEdit, earlier: Sequence[ActivityEdit]) -> None:
    """Add an edit to the `earlier` ones of its series, and delete the oldest beyond MAX_EDITS."""
    oldest = earlier[: 1 - MAX_EDITS]
    # Requests with the same id are undone together, so none of them may remain alone.
    oldest_ids = {old.edit_id for old in oldest}
    for old in takewhile(lambda stored: stored.edit_id in oldest_ids, earlier):
        session.delete(old)
    session.add(edit)


def delete_edits(session: Session, series_ids: Collection[UUID]) -> None:
    session.execute(delete(ActivityEdit).where(ActivityEdit.series_id.in_(series_ids)))


def erase_leaders_in_edits(session: Session, member_ids: Collection[UUID]) -> None:
    """Delete the edits of each series that names one of the members. An undo needs them all."""
    erased = set(map(str, member_ids))
    rows = session.execute(select(ActivityEdit.series_id, ActivityEdit.leader_ids))
    delete_edits(session, {series_id for series_id, named in rows if erased.intersection(named)})


def delete_expired_edits(session: Session) -> None:
    session.execute(delete(ActivityEdit).where(ActivityEdit.made_at < clock.now() - LIFETIME))
