"""Subscribers whose earlier tokens no longer open the feed."""

import sqlalchemy as sa
from alembic import op

revision = "0007"
down_revision = "0006"


def upgrade() -> None:
    op.create_table(
        "feed_revocation",
        sa.Column("subscriber", sa.String(64), primary_key=True),
        sa.Column("issued_before", sa.DateTime(timezone=True), nullable=False),
    )
