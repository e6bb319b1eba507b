"""Adds the tables in which an uploaded file waits, encrypted, while its columns are mapped."""

import sqlalchemy as sa
from alembic import op

revision = "uploads"
down_revision = "canvass_of_reports"


def upgrade() -> None:
    op.create_table(
        "upload",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("uploader", sa.LargeBinary, nullable=False),
        sa.Column("size", sa.Integer, nullable=False),
        sa.Column("expires_at", sa.DateTime(timezone=True), nullable=False),
    )
    op.create_table(
        "upload_piece",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("upload_id", sa.Uuid, sa.ForeignKey("upload.id"), nullable=False),
        sa.Column("start", sa.Integer, nullable=False),
        sa.Column("content", sa.LargeBinary, nullable=False),
    )
    op.create_index("upload_piece_in_order", "upload_piece", ["upload_id", "start"])
