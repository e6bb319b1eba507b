"""Index current members by the end of their paid period.

Without the index, PostgreSQL reads the whole register to count lapsed or overdue members, because
`member_by_payment` leaves out the members who have never paid.
"""

from alembic import op

from infra.database.migrations.operations import where

revision = "v1_0_fee_expiry"
down_revision = "v1_0"


def upgrade() -> None:
    op.create_index(
        "member_by_fee_expiry",
        "member",
        ["paid_until", "unit"],
        **where("status NOT IN ('left', 'erased', 'merged')"),
    )
