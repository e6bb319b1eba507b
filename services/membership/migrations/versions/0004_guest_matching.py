"""Notes how an interest form relates to the prospect that it was matched with.

An earlier form added no phone number. It counts as having another name, which matters only if its
prospect has forms with different details, and then hides the name from an activity's leader.
"""

import sqlalchemy as sa
from alembic import op

revision = "guest_matching"
down_revision = "undone_edits"


def upgrade() -> None:
    for name in ("has_same_name", "added_phone"):
        column = sa.Column(name, sa.Boolean, nullable=False, server_default=sa.false())
        op.add_column("interest_token", column)
