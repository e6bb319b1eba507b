"""The index by which the daily limits find the reports of a phone."""

import sqlalchemy as sa
from alembic import op

revision = "0027"
down_revision = "0026"


def upgrade() -> None:
    is_named = sa.text("logged_by IS NOT NULL")
    op.create_index(
        "conversation_by_volunteer",
        "conversation",
        ["logged_by", "held_on"],
        postgresql_where=is_named,
        sqlite_where=is_named,
    )
