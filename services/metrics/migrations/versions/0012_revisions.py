"""Revisions of assignments and merges."""

import sqlalchemy as sa
from alembic import op

revision = "0012"
down_revision = "0011"


def upgrade() -> None:
    for table in ("counted_assignment", "counted_double"):
        column = sa.Column("revision", sa.Integer, nullable=False, server_default="0")
        op.add_column(table, column)
    op.add_column("counted_assignment", sa.Column("holder_id", sa.Uuid))
    with op.batch_alter_table("counted_double") as merges:
        merges.alter_column("into_id", existing_type=sa.Uuid(), nullable=True)
