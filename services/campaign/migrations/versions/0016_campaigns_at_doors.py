"""Areas, evenings and assignments name the campaign that they are for."""

import sqlalchemy as sa
from alembic import op

revision = "0016"
down_revision = "0015"


def upgrade() -> None:
    for table in ("area", "activity", "area_assignment"):
        op.add_column(table, sa.Column("campaign_id", sa.Uuid))
