"""Adds the table with which a completion's effects on enrolments are undone."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "enrolment_change"
down_revision = "set_aside_enrolments"


def upgrade() -> None:
    op.create_table(
        "enrolment_change",
        sa.Column("completion_id", sa.Uuid, primary_key=True),
        sa.Column("cause", sa.String(20), primary_key=True),
        sa.Column("enrolment_id", sa.Uuid, primary_key=True),
        sa.Column("state", sa.String(20), nullable=False),
        sa.Column("number", sa.Integer, nullable=False),
        sa.Column("earlier_state", sa.String(20)),
        sa.Column("earlier_number", sa.Integer),
        sa.Column("earlier_enrolled_at", INSTANT),
        sa.Column("earlier_offer_id", sa.Uuid),
    )
