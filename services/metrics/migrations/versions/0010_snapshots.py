"""Snapshots, which the database protects against changes."""

import sqlalchemy as sa
from alembic import op

revision = "0010"
down_revision = "0009"

SAID = "a snapshot is never changed"
REFUSAL = f"""
CREATE FUNCTION snapshot_is_kept() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN RAISE EXCEPTION '{SAID}'; END $$
"""
REFUSING = """
CREATE TRIGGER snapshot_is_kept BEFORE UPDATE OR DELETE OR TRUNCATE ON snapshot
FOR EACH STATEMENT EXECUTE FUNCTION snapshot_is_kept()
"""
ON_POSTGRESQL = (REFUSAL, REFUSING)
ON_SQLITE = tuple(
    f"CREATE TRIGGER snapshot_is_kept_from_{verb} BEFORE {verb} ON snapshot "
    f"BEGIN SELECT RAISE(ABORT, '{SAID}'); END"
    for verb in ("UPDATE", "DELETE")
)


def upgrade() -> None:
    """Create the table and its triggers."""
    op.create_table(
        "snapshot",
        sa.Column("name", sa.String(64), primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("year", sa.Integer, nullable=False),
        sa.Column("as_of", sa.Date),
        sa.Column("taken_by", sa.String(200), nullable=False),
        sa.Column("taken_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("checksum", sa.String(64), nullable=False),
        sa.Column("content", sa.Text, nullable=False),
    )
    is_postgresql = op.get_bind().dialect.name == "postgresql"
    for statement in ON_POSTGRESQL if is_postgresql else ON_SQLITE:
        op.execute(statement)
