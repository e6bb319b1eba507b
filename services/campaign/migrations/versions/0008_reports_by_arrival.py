"""Lets the list of conversation reports be filtered by when they arrived."""

from alembic import op

revision = "reports_by_arrival"
down_revision = "uploads"


def upgrade() -> None:
    op.create_index("conversation_by_arrival", "conversation", ["logged_at"])
