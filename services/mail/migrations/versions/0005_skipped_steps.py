"""Remember the steps that a unit has skipped in a year."""

import sqlalchemy as sa
from alembic import op

revision = "v1_0_skipped_steps"
down_revision = "v1_0_paused_messages"


def upgrade() -> None:
    op.create_table(
        "skipped_step",
        sa.Column("unit", sa.Text, primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("step", sa.Text, primary_key=True),
    )
