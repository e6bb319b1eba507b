"""Stores what a merge or a departure takes from a member, so that its undo can give it back.

Earlier merges and departures overwrote that, so there is nothing to fill in.
"""

import sqlalchemy as sa
from alembic import op

revision = "taken_records"
down_revision = "activity_edit"


def upgrade() -> None:
    op.add_column("conversation", sa.Column("recorded_for", sa.Uuid))
    op.add_column("area_assignment", sa.Column("recorded_for", sa.Uuid))
    op.create_table(
        "taken_record",
        sa.Column("recorded_for", sa.Uuid, primary_key=True),
        sa.Column("kind", sa.String(20), primary_key=True),
        sa.Column("record_id", sa.Uuid, primary_key=True),
        sa.Column("former_values", sa.JSON, nullable=False),
    )
