"""Store the latest result of `samtal verify`."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "v1_0_verification"
down_revision = "v1_0"


def upgrade() -> None:
    op.create_table(
        "verification",
        sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("verified_at", INSTANT, nullable=False),
        sa.Column("differences", sa.Integer, nullable=False),
    )
