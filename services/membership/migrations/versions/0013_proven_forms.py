"""Notes which interest forms have a proven e-mail address, and which prospect they first had.

A form whose request for mailings was confirmed is proven. Stored prospects are left unmerged.
"""

import sqlalchemy as sa
from alembic import op

revision = "proven_forms"
down_revision = "first_names_after_commas"


def upgrade() -> None:
    is_proven = sa.Column("is_proven", sa.Boolean, nullable=False, server_default=sa.false())
    op.add_column("interest_token", is_proven)
    op.add_column("interest_token", sa.Column("merged_from", sa.Uuid))
    op.execute("UPDATE interest_token SET is_proven = true WHERE confirmed_at IS NOT NULL")
