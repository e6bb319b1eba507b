"""Stores whether a nomination's match has been corrected. Every old match can be corrected once."""

import sqlalchemy as sa
from alembic import op

revision = "corrected_matches"
down_revision = "first_names"


def upgrade() -> None:
    op.add_column(
        "nomination",
        sa.Column("is_match_final", sa.Boolean, nullable=False, server_default=sa.false()),
    )
