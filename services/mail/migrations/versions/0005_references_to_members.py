"""Indexes the columns in which an erasure or an export looks for one member."""

from alembic import op

from infra.database.migrations.operations import where

revision = "references_to_members"
down_revision = "repeats"


def upgrade() -> None:
    for column in ("creator", "ordered_by"):
        has_value = where(f"{column} IS NOT NULL")
        op.create_index(f"message_by_{column}", "message", [column], **has_value)
