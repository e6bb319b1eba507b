"""Members' answers to calls about their fee."""

import sqlalchemy as sa
from alembic import op

revision = "0023"
down_revision = "0022"


def upgrade() -> None:
    op.create_table(
        "fee_call",
        sa.Column("member_id", sa.Uuid, sa.ForeignKey("member.id"), primary_key=True),
        sa.Column("paid_until", sa.Date, nullable=False),
        sa.Column("called_on", sa.Date, nullable=False),
        sa.Column("answer", sa.String(20), nullable=False),
        sa.Column("call_again_on", sa.Date),
    )
