"""Lets a member's confirmation be marked as voided."""

import sqlalchemy as sa
from alembic import op

revision = "voided_confirmations"
down_revision = "from_format_1"


def upgrade() -> None:
    column = sa.Column("is_voided", sa.Boolean, nullable=False, server_default=sa.false())
    op.add_column("member_confirmation", column)
