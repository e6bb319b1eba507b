"""Lets a system list the completions that it has sent."""

from alembic import op

revision = "completions_by_sender"
down_revision = "references_to_members"


def upgrade() -> None:
    op.create_index("completion_by_sender", "completion", ["sender", "id"])
