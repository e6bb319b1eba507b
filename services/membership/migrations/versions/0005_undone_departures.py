"""Stores which transfer ended a role, and which request ended a membership, for their undos.

Old rows get neither. A role that ended on a transfer's day may have been ended by hand.
"""

import sqlalchemy as sa
from alembic import op

revision = "undone_departures"
down_revision = "guest_matching"


def upgrade() -> None:
    op.add_column("held_role", sa.Column("transferred_on", sa.Date))
    op.add_column("member", sa.Column("departure_request_id", sa.Uuid))
