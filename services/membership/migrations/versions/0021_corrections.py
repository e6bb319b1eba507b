"""Memberships and assignments can be corrected."""

import sqlalchemy as sa
from alembic import op

revision = "0021"
down_revision = "0020"


def upgrade() -> None:
    op.add_column("member", sa.Column("revision", sa.Integer))
    op.add_column("member", sa.Column("unpublished_until", sa.Date))
    protected = sa.Column("protected", sa.Boolean, nullable=False, server_default=sa.false())
    op.add_column("member", protected)
    op.add_column("assignment", sa.Column("revision", sa.Integer))
    voided = sa.Column("voided", sa.Boolean, nullable=False, server_default=sa.false())
    op.add_column("assignment", voided)
    for table in ("assignment", "mentorship"):
        op.add_column(table, sa.Column("ended_by_leave", sa.Date))
    op.create_table(
        "merge_details",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("into_id", sa.Uuid, nullable=False, index=True),
        sa.Column("merged_on", sa.Date, nullable=False),
        sa.Column("details", sa.LargeBinary, nullable=False),
    )
