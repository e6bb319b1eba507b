"""Brings campaign's data from format 1 to format 2, and leaves format 2 as it is.

A *series* is an activity that repeats, and each of its *dates* is a row of `activity`. Format 2
stores each date's number in its series, and its *own fields*: those that were changed on that date
alone, which a change to the series leaves as they are. Format 1 worked both out when it needed
them, and this migration does so once.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any
from uuid import UUID, uuid5

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT, has_column, local_time, rename_column

revision = "from_format_1"
down_revision = "initial"

MAX_DATES = 53
DAYS_OF_INTERVAL = {"week": 7, "two_weeks": 14}
COMPARED_COLUMNS = (
    "kind", "title", "description", "mode", "place", "link", "open", "closed_reason", "capacity",
    "entry_id", "template_id", "leader_id", "partners", "other_partners", "areas", "campaign_id",
)  # fmt: skip

activities = sa.table(
    "activity",
    sa.column("id", sa.Uuid),
    sa.column("series_id", sa.Uuid),
    sa.column("series_every"),
    sa.column("series_number"),
    sa.column("own_fields", sa.JSON),
    sa.column("status"),
    sa.column("starts_at", INSTANT),
    sa.column("ends_at", INSTANT),
    sa.column("held_on", sa.Date),
    *map(sa.column, COMPARED_COLUMNS),
)

Values = Mapping[tuple[str, ...], str]
"""A date's values as text, each under the names of the fields that it stands for."""


def upgrade() -> None:
    if not has_column("activity", "limit"):
        return
    rename_column("activity", "limit", "capacity")
    rename_column("annual_plan_entry", "version", "template_version")
    op.add_column(
        "activity", sa.Column("series_number", sa.Integer, nullable=False, server_default="0")
    )
    op.add_column("activity", sa.Column("own_fields", sa.JSON, nullable=False, server_default="[]"))
    op.add_column(
        "annual_plan_entry",
        sa.Column("change_count", sa.Integer, nullable=False, server_default="0"),
    )
    # Calendar apps have seen a withdrawal as one change, and ignore an entry whose count falls.
    op.execute("UPDATE annual_plan_entry SET change_count = 1 WHERE withdrawn_at IS NOT NULL")

    series_ids = sa.select(activities.c.series_id).where(activities.c.series_id.is_not(None))
    for series_id in op.get_bind().scalars(series_ids.distinct()).all():
        _describe_series(series_id)


def _describe_series(series_id: UUID) -> None:
    connection = op.get_bind()
    # The first date has the series' id, and each later one an id that is derived from its number.
    numbers = {uuid5(series_id, str(number)): number for number in range(1, MAX_DATES)}
    query = sa.select(activities).filter_by(series_id=series_id).order_by(activities.c.starts_at)
    dates = connection.execute(query).all()
    # A date that has been held follows no change, and so has no say in what is usual.
    changeable = [row for row in dates if row.status != "held"]
    values = [_values_of(row, numbers.get(row.id, 0)) for row in changeable]
    own_fields = {row.id: _own_fields(values, index) for index, row in enumerate(changeable)}
    for row in dates:
        facts = {"series_number": numbers.get(row.id, 0), "own_fields": own_fields.get(row.id, [])}
        connection.execute(activities.update().filter_by(id=row.id).values(facts))


def _values_of(row: Any, number: int) -> Values:
    """Return values that are equal for all dates that follow their series."""
    day = row.held_on
    if row.series_every in DAYS_OF_INTERVAL:
        first_day = str(day.toordinal() - number * DAYS_OF_INTERVAL[row.series_every])
    else:
        # A series in the fifth week uses the fourth in shorter months.
        week = min((day.day - 1) // 7, 3)
        first_day = str((day.year * 12 + day.month - number, week, day.weekday()))
    start, end = local_time(row.starts_at), local_time(row.ends_at)
    return {
        ("starts_at", "ends_at", "held_on"): first_day,
        ("starts_at", "ends_at"): f"{start.time()} {end - start}",
        **{(name,): repr(getattr(row, name)) for name in COMPARED_COLUMNS},
    }


def _own_fields(dates: Sequence[Values], index: int) -> list[str]:
    """Return the fields in which a date has neither the series' usual value nor its later one.

    For example, a series meets at A, A, S, A, A, B, B. Only S is a date's own place, because the
    whole series moved to B for its last two dates.
    """
    from_previous = dates[max(index - 1, 0) :]
    own = set[str]()
    for names, value in dates[index].items():
        if value not in (_commonest(dates, names), _commonest(from_previous, names)):
            own.update(names)
    return sorted(own)


def _commonest(dates: Sequence[Values], names: tuple[str, ...]) -> str:
    [(value, _)] = Counter(values[names] for values in dates).most_common(1)
    return value
