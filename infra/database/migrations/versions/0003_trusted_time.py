"""The last time that a service's clock was trusted."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "trusted_time"
down_revision = "route_faults"

# The clock may be wrong right now, so the first trusted time is the latest that the data shows.
FILL = """
INSERT INTO trusted_time (id, trusted_at, held_seconds)
SELECT 1, max(seen_at), 0 FROM (
    SELECT created_at AS seen_at FROM feed_head
    UNION ALL SELECT backed_up_at FROM feed_head
    UNION ALL SELECT started_at FROM process_start
    UNION ALL SELECT time FROM feed WHERE position = (SELECT head FROM feed_head)
) AS seen
"""


def upgrade() -> None:
    op.create_table(
        "trusted_time",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("trusted_at", INSTANT, nullable=False),
        sa.Column("doubted_at", INSTANT),
        sa.Column("held_seconds", sa.Integer, nullable=False),
    )
    op.execute(FILL)
