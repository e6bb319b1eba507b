"""Transfers are identified by event id, since a restore reuses positions."""

import sqlalchemy as sa
from alembic import op

revision = "0006"
down_revision = "0005"

# Of those that are there only the position is known: as an id it comes before every real one.
COPY = {
    "postgresql": """
        INSERT INTO move_seen (member_id, moved_on, event_id, to_unit)
        SELECT member_id, moved_on, CAST(lpad(to_hex(position), 32, '0') AS uuid), to_unit
        FROM move_by_position
    """,
    "sqlite": """
        INSERT INTO move_seen (member_id, moved_on, event_id, to_unit)
        SELECT member_id, moved_on, printf('%032x', position), to_unit
        FROM move_by_position
    """,
}


def upgrade() -> None:
    """Let the event's id take the place of the position."""
    op.rename_table("move_seen", "move_by_position")
    op.create_table(
        "move_seen",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("moved_on", sa.Date, primary_key=True),
        sa.Column("event_id", sa.Uuid, primary_key=True),
        sa.Column("to_unit", sa.String(64), nullable=False),
    )
    op.execute(COPY[op.get_bind().dialect.name])
    op.drop_table("move_by_position")
