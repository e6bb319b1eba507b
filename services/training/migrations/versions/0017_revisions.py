"""Revisions of members, and the records that a correction can restore."""

import sqlalchemy as sa
from alembic import op

revision = "0017"
down_revision = "0016"

TABLES = ("trainee", "leave_seen", "double_seen", "move_seen", "post_seen", "obligation")


def upgrade() -> None:
    for table in TABLES:
        column = sa.Column("revision", sa.Integer, nullable=False, server_default="0")
        op.add_column(table, column)
    op.add_column("post_seen", sa.Column("holder_id", sa.Uuid))
    op.create_table(
        "released_place",
        sa.Column("enrolment_id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False, index=True),
    )
    op.create_table(
        "moved_record",
        sa.Column("record_id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, primary_key=True, index=True),
    )
