"""Add notices to members, the authors of scheduled departures, and lowered fees."""

import sqlalchemy as sa
from alembic import op

from infra.database import Instant

revision = "v1_0_notices_and_orders"
down_revision = "v1_0_fee_expiry"


def upgrade() -> None:
    op.add_column("member", sa.Column("once_paid_until", sa.Date))
    op.create_table(
        "departure_order",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("leaves_on", sa.Date, nullable=False),
        sa.Column("leaving_reason", sa.String(20)),
        sa.Column("who", sa.Text),
        sa.Column("is_paused", sa.Boolean, nullable=False),
    )
    op.create_table(
        "membership_notice",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, index=True),
        sa.Column("at", Instant, nullable=False),
        sa.Column("change", sa.String(20), nullable=False),
        sa.Column("from_unit", sa.String(64), nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("left_on", sa.Date),
        sa.Column("address", sa.LargeBinary),
        sa.Column("is_published", sa.Boolean, nullable=False, index=True),
    )
