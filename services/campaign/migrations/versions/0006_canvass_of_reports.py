"""Stores the canvass in which a phone got an area or reported a conversation.

Nothing says which canvass an earlier row had, so nothing is filled in.
"""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "canvass_of_reports"
down_revision = "taken_records"


def upgrade() -> None:
    op.add_column("conversation", sa.Column("canvass_started_at", INSTANT))
    op.add_column("area_assignment", sa.Column("canvass_started_at", INSTANT))
