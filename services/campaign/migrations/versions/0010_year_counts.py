"""The last published counts of a year's volunteers and workplaces."""

import sqlalchemy as sa
from alembic import op

revision = "0010"
down_revision = "0009"


def upgrade() -> None:
    """Create the table."""
    op.create_table(
        "year_count",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("volunteers", sa.Integer, nullable=False),
        sa.Column("workplaces", sa.Integer, nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
    )
