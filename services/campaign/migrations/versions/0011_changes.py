"""Activities, campaigns and wheels can be changed. A digest identifies the original request.

Activities have a place, and an area the evening at whose door it was handed out.
"""

from collections.abc import Mapping
from typing import Any

import sqlalchemy as sa
from alembic import op

from infra.database import Instant
from infra.idempotent_create import digest_of as digest

revision = "0011"
down_revision = "0010"

CAMPAIGN = {
    "unit": sa.String,
    "method": sa.String,
    "starts_on": sa.Date,
    "name": sa.String,
    "ends_on": sa.Date,
    "topics": sa.JSON,
}
WHEEL = {
    "unit": sa.String,
    "title": sa.String,
    "starts_on": sa.Date,
    "ends_on": sa.Date,
    "phases": sa.JSON,
    "conference_id": sa.Uuid,
    "previous_id": sa.Uuid,
}
ACTIVITY = {
    "unit": sa.String,
    "kind": sa.String,
    "title": sa.String,
    "mode": sa.String,
    "place": sa.String,
    "link": sa.String,
    "open": sa.Boolean,
    "closed_reason": sa.String,
    "limit": sa.Integer,
    "entry_id": sa.Uuid,
    "leader_group": sa.String,
    "partners": sa.JSON,
    "other_partners": sa.JSON,
    "areas": sa.JSON,
    "first_starts_at": Instant,
    "first_ends_at": Instant,
}


def upgrade() -> None:
    """Add the columns, and work out the digests of what is there."""
    op.add_column("area_assignment", sa.Column("activity_id", sa.Uuid))
    op.add_column("activity", sa.Column("place", sa.String(200)))
    for table, columns in (("campaign", CAMPAIGN), ("wheel", WHEEL), ("activity", ACTIVITY)):
        # The default is for the rows that are there, until the next line.
        empty = sa.Column("digest", sa.LargeBinary, nullable=False, server_default=sa.text("''"))
        op.add_column(table, empty)
        _work_out(table, columns)
    for name in ("first_starts_at", "first_ends_at"):
        op.drop_column("activity", name)


def _work_out(name: str, columns: Mapping[str, Any]) -> None:
    table = sa.table(
        name,
        sa.column("id", sa.Uuid),
        sa.column("digest", sa.LargeBinary),
        *(sa.column(column, kind) for column, kind in columns.items()),
    )
    connection = op.get_bind()
    for row in connection.execute(sa.select(table)).mappings().all():
        known = {"digest": digest(dict(row), list(columns))}
        connection.execute(sa.update(table).where(table.c.id == row["id"]).values(known))
