"""Lets a merge of members set the second of two enrolments aside, for its undo to restore.

Earlier merges removed the member from that enrolment, so there is nothing to fill in.
"""

import sqlalchemy as sa
from alembic import op

revision = "set_aside_enrolments"
down_revision = "from_format_1"


def upgrade() -> None:
    op.add_column("enrolment", sa.Column("state_before_merge", sa.String(20)))
