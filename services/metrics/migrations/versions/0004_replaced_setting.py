"""Adds the table with which a save of targets or baselines is undone."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "replaced_setting"
down_revision = "wave_order"


def upgrade() -> None:
    op.create_table(
        "replaced_setting",
        sa.Column("save_id", sa.Uuid, primary_key=True),
        sa.Column("saved_in", sa.String(64), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("goal", sa.String(60), primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("what", sa.String(20), primary_key=True),
        sa.Column("value", sa.Float(53)),
        sa.Column("source", sa.String(200)),
        sa.Column("set_by", sa.String(200)),
        sa.Column("set_at", INSTANT),
        sa.Column("new_set_at", INSTANT),
        sa.Column("saved_at", INSTANT, nullable=False),
    )
