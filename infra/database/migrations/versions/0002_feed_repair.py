"""Add what services need to repair gaps from the feeds, and to survive a database failover."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "v1_0_feed_repair"
down_revision = "v1_0"


def upgrade() -> None:
    op.add_column("cursor", sa.Column("attempts", sa.Integer, nullable=False, server_default="0"))
    op.create_table(
        "empty_epoch",
        sa.Column("epoch", sa.String(36), primary_key=True),
        sa.Column("since", sa.BigInteger, nullable=False),
    )
    recovery_canary = op.create_table(
        "recovery_canary",
        sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
        prefixes=["UNLOGGED"] if op.get_bind().dialect.name == "postgresql" else [],
    )
    op.bulk_insert(recovery_canary, [{"id": 1}])
    op.create_table(
        "event_loss",
        sa.Column("source", sa.String(40), primary_key=True),
        sa.Column("epoch", sa.String(36), primary_key=True),
        sa.Column("after", sa.BigInteger, nullable=False),
        sa.Column("count", sa.BigInteger, nullable=False),
        sa.Column("acknowledged", sa.BigInteger, nullable=False),
        sa.Column("found_at", INSTANT, nullable=False),
    )
