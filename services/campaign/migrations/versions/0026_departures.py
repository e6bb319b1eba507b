"""Members who leave give up their sign-ups."""

import sqlalchemy as sa
from alembic import op

revision = "0026"
down_revision = "0025"


def upgrade() -> None:
    op.create_table(
        "member_departure",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("revision", sa.Integer, nullable=False),
        sa.Column("left_on", sa.Date, nullable=False),
        sa.Column("rejoined_after", sa.Date, nullable=False),
    )
    column = sa.Column("cancelled_by_leave", sa.Boolean, nullable=False, server_default=sa.false())
    op.add_column("signup", column)
