"""Indexes the column in which an export looks for the offices that one member took up."""

from alembic import op

revision = "references_to_members"
down_revision = "lost_seats"


def upgrade() -> None:
    op.create_index("elected_office_by_holder", "elected_office", ["holder_id"])
