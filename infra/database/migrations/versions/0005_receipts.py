"""Adds the receipts with which the repetition of a write with an `Idempotency-Key` is answered."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "receipts"
down_revision = "feed_checkpoints"


def upgrade() -> None:
    op.create_table(
        "receipt",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("key_index", sa.LargeBinary, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("content", sa.LargeBinary),
    )
    op.create_index("receipt_by_key", "receipt", ["key_index"], unique=True)
    op.create_index("receipt_by_time", "receipt", ["created_at"])
    op.create_table(
        "receipt_mention",
        sa.Column(
            "receipt_id", sa.Uuid, sa.ForeignKey("receipt.id", ondelete="CASCADE"), primary_key=True
        ),
        sa.Column("mentioned_id", sa.Uuid, primary_key=True),
    )
    op.create_index("receipt_mention_by_id", "receipt_mention", ["mentioned_id"])
