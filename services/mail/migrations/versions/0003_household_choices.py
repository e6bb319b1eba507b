"""Adds which mail's link has turned a choice off for the others at the same e-mail address."""

import sqlalchemy as sa
from alembic import op

revision = "household_choices"
down_revision = "from_format_1"


def upgrade() -> None:
    op.add_column("choice", sa.Column("delivery_id", sa.Uuid))
