"""Stores where in the feed a wave's answers are, which orders waves that closed on the same day."""

import sqlalchemy as sa
from alembic import op

revision = "wave_order"
down_revision = "from_format_1"


def upgrade() -> None:
    column = sa.Column("last_position", sa.BigInteger, nullable=False, server_default="0")
    op.add_column("panel_count", column)
