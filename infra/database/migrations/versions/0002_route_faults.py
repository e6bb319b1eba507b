"""Stores the faults of routes, and the id under which a job's fault is logged."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "route_faults"
down_revision = "initial"


def upgrade() -> None:
    op.create_table(
        "route_fault",
        sa.Column("operation", sa.Text, primary_key=True),
        sa.Column("in_a_row", sa.Integer, nullable=False),
        sa.Column("relapses", sa.Integer, nullable=False),
        sa.Column("since", INSTANT, nullable=False),
        sa.Column("error", sa.Text, nullable=False),
        sa.Column("request_id", sa.Text, nullable=False),
        sa.Column("failed_at", INSTANT, nullable=False),
    )
    op.add_column("job_fault", sa.Column("request_id", sa.Text))
