"""Indexes the change log by unit, so that a branch's log does not read everybody's."""

from alembic import op

revision = "changes_by_unit"
down_revision = "receipts"


def upgrade() -> None:
    op.create_index("change_entry_by_unit", "change_entry", ["unit", "is_routine", "at", "id"])
