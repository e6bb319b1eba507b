"""Which members have left, for places and calendars."""

import sqlalchemy as sa
from alembic import op

revision = "0019"
down_revision = "0018"


def upgrade() -> None:
    op.create_table(
        "trainee_departure",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("revision", sa.Integer, nullable=False),
        sa.Column("left_on", sa.Date, nullable=False),
        sa.Column("rejoined_after", sa.Date, nullable=False),
    )
