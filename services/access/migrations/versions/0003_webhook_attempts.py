"""Gives a webhook a content type, its recent attempts, and the time at which it began to fail.

Earlier webhooks keep `application/json`. One that is failing counts as failing from now on.
"""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT
from infra.localisation import clock

revision = "webhook_attempts"
down_revision = "canvass_campaign"


def upgrade() -> None:
    op.add_column(
        "webhook",
        sa.Column("content_type", sa.String(40), nullable=False, server_default="application/json"),
    )
    op.add_column(
        "webhook_position", sa.Column("attempts", sa.JSON, nullable=False, server_default="[]")
    )
    op.add_column("webhook_position", sa.Column("failing_since", INSTANT))
    feeds = sa.table("webhook_position", sa.column("failures"), sa.column("failing_since", INSTANT))
    op.execute(feeds.update().where(feeds.c.failures > 0).values(failing_since=clock.now()))
