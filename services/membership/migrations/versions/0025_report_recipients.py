"""A report of harassment can lose a recipient."""

import sqlalchemy as sa
from alembic import op

revision = "0025"
down_revision = "0024"


def upgrade() -> None:
    with op.batch_alter_table("harassment_report") as table:
        for name in ("first", "second"):
            table.alter_column(name, existing_type=sa.Uuid, nullable=True)
