"""The published numbers of segments, by branch, for comparison with new numbers."""

import sqlalchemy as sa
from alembic import op

revision = "0014"
down_revision = "0013"


def upgrade() -> None:
    """Create the table."""
    op.create_table(
        "segment_published",
        sa.Column("population", sa.String(10), primary_key=True),
        sa.Column("segment", sa.String(40), primary_key=True),
        sa.Column("district", sa.String(64), primary_key=True),
        sa.Column("branch", sa.String(64), primary_key=True),
        sa.Column("alone", sa.Boolean, nullable=False),
        sa.Column("numbers", sa.JSON, nullable=False),
    )
