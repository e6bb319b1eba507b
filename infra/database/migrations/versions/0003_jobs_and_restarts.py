"""Add the tables from which the doctor learns of failing jobs and of repeated crashes."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "v1_0_jobs_and_restarts"
down_revision = "v1_0_feed_repair"


def upgrade() -> None:
    op.create_table(
        "job_fault",
        sa.Column("job", sa.Text, primary_key=True),
        sa.Column("state", sa.Text, nullable=False),
        sa.Column("error", sa.Text, nullable=False),
        sa.Column("since", INSTANT, nullable=False),
        sa.Column("failed_at", INSTANT, nullable=False),
        sa.Column("renewed_at", INSTANT, nullable=False),
    )
    op.create_table(
        "process_start",
        sa.Column("place", sa.Text, primary_key=True),
        sa.Column("started_at", INSTANT, nullable=False),
        sa.Column("has_stopped", sa.Boolean, nullable=False),
        sa.Column("crashes", sa.Integer, nullable=False),
        sa.Column("alarm_until", INSTANT),
    )
