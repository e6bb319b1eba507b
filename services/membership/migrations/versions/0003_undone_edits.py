"""Adds what a member's confirmation rests on, and what the latest edits have replaced.

Both stay empty in the old rows, so a confirmation from before this migration is final.
"""

import sqlalchemy as sa
from alembic import op

revision = "undone_edits"
down_revision = "from_format_1"


def upgrade() -> None:
    op.add_column("member", sa.Column("confirmed_for", sa.JSON))
    op.add_column("member", sa.Column("before_edits", sa.JSON))
