"""Adds the table of recent edits of activities, which an undo reads."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "activity_edit"
down_revision = "voided_confirmations"


def upgrade() -> None:
    op.create_table(
        "activity_edit",
        sa.Column("series_id", sa.Uuid, primary_key=True),
        sa.Column("number", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("edit_id", sa.Uuid, nullable=False),
        sa.Column("activity_id", sa.Uuid, nullable=False),
        sa.Column("made_at", INSTANT, nullable=False),
        sa.Column("request", sa.JSON, nullable=False),
        sa.Column("states_before", sa.JSON, nullable=False),
        sa.Column("leader_ids", sa.JSON, nullable=False),
        sa.Column("result", sa.JSON, nullable=False),
        sa.Column("undo_result", sa.JSON),
    )
