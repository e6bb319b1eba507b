"""Add the log of the changes that officers and other systems make."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "v1_0_change_log"
down_revision = "v1_0_jobs_and_restarts"


def upgrade() -> None:
    op.create_table(
        "change_entry",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("at", INSTANT, nullable=False),
        sa.Column("operation", sa.Text, nullable=False),
        sa.Column("effect", sa.Text),
        sa.Column("unit", sa.Text, nullable=False),
        sa.Column("record", sa.Text, index=True),
        sa.Column("is_routine", sa.Boolean, nullable=False),
        sa.Column("who", sa.Text, nullable=False, index=True),
        sa.Column("who_roles", sa.Text),
        sa.Column("who_unit", sa.String(64)),
    )
    op.create_index("change_entry_by_time", "change_entry", ["is_routine", "at", "id"])
