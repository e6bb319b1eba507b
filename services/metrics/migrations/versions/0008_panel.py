"""The member panel's answers, by wave."""

import sqlalchemy as sa
from alembic import op

revision = "0008"
down_revision = "0006"


def upgrade() -> None:
    """Create the table."""
    op.create_table(
        "panel_count",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("goal", sa.String(60), primary_key=True),
        sa.Column("wave_id", sa.Uuid, primary_key=True),
        sa.Column("closed_on", sa.Date, nullable=False),
        sa.Column("answers", sa.Integer, nullable=False),
        sa.Column("good", sa.Integer, nullable=False),
        sa.Column("shown", sa.Boolean, nullable=False),
    )
