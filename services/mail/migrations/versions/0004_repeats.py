"""Adds how often a delivery has been sent again because its outcome was unknown."""

import sqlalchemy as sa
from alembic import op

revision = "repeats"
down_revision = "household_choices"


def upgrade() -> None:
    op.add_column("delivery", sa.Column("repeats", sa.Integer, nullable=False, server_default="0"))
