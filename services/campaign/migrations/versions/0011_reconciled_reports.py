"""Lets a corrected conversation report name its replacement, and a system list its own reports."""

import sqlalchemy as sa
from alembic import op

revision = "reconciled_reports"
down_revision = "voided_topic_groups"


def upgrade() -> None:
    op.add_column("conversation", sa.Column("corrected_by", sa.Uuid))
    op.execute(
        "UPDATE conversation SET corrected_by = replacement.id "
        "FROM conversation AS replacement WHERE replacement.corrects = conversation.id"
    )
    op.create_index("conversation_by_sender", "conversation", ["sender", "held_on", "id"])
