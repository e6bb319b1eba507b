"""Adds the checkpoints with which a feed is read from a time, also for the events that it has."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "feed_checkpoints"
down_revision = "trusted_time"


def upgrade() -> None:
    op.create_table(
        "feed_checkpoint",
        sa.Column("position", sa.BigInteger, primary_key=True, autoincrement=False),
        sa.Column("latest_time", INSTANT, nullable=False),
    )
    op.execute("""
        INSERT INTO feed_checkpoint (position, latest_time)
        SELECT last_position, max(latest_time) OVER (ORDER BY last_position)
        FROM (
            SELECT max(feed.position) AS last_position, max(feed.time) AS latest_time
            FROM feed GROUP BY (feed.position - 1) / 1000 HAVING count(*) = 1000
        ) AS block
    """)
    op.create_index("feed_checkpoint_by_time", "feed_checkpoint", ["latest_time", "position"])
