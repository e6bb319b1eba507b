"""Add fee exemptions, the day of leaving the voting roll, and payments made since a merge."""

import sqlalchemy as sa
from alembic import op

revision = "v1_0_fee_exemptions"
down_revision = "v1_0_access_log_gaps"


def upgrade() -> None:
    for table in ("member", "past_membership"):
        exempt = sa.Column("is_fee_exempt", sa.Boolean, nullable=False, server_default=sa.false())
        op.add_column(table, exempt)
        op.add_column(table, sa.Column("unlisted_on", sa.Date))
    op.execute(
        "UPDATE member SET unlisted_on = departure_recorded_on "
        "WHERE left_on > COALESCE(unpublished_until, '0001-01-01')"
    )
    op.add_column("member", sa.Column("own_paid_until", sa.Date))
