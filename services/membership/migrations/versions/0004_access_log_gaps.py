"""Add the table of the periods that restores have removed from the access log."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "v1_0_access_log_gaps"
down_revision = "v1_0_notices_and_orders"


def upgrade() -> None:
    op.create_table(
        "access_log_gap",
        sa.Column("ends_at", INSTANT, primary_key=True),
        sa.Column("starts_at", INSTANT, nullable=False),
    )
