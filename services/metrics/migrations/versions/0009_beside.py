"""Figures without a goal: prospects asked, and totals that other services report."""

import sqlalchemy as sa
from alembic import op

revision = "0009"
down_revision = "0008"


def upgrade() -> None:
    """Create the tables."""
    op.create_table(
        "counted_ask",
        sa.Column("prospect_id", sa.Uuid, primary_key=True),
        sa.Column("asked_on", sa.Date, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
    )
    op.create_table(
        "told_segment",
        sa.Column("day", sa.Date, primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("segment", sa.String(40), primary_key=True),
        sa.Column("count", sa.Integer, nullable=False),
    )
    op.create_table(
        "told_year",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("version", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("day", sa.Date, nullable=False),
        sa.Column("volunteers", sa.Integer, nullable=False),
        sa.Column("workplaces_reached", sa.Integer, nullable=False),
    )
