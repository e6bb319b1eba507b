"""Lets a canvass link belong to a campaign, and be closed to new phones.

Earlier links have no campaign, and were closed by lowering `devices`, so nothing is filled in.
"""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "canvass_campaign"
down_revision = "initial"


def upgrade() -> None:
    op.add_column("canvass_link", sa.Column("campaign_id", sa.Uuid))
    op.add_column("canvass_link", sa.Column("closed_at", INSTANT))
