"""An index of all offers by member."""

from alembic import op

revision = "0010"
down_revision = "0009"


def upgrade() -> None:
    """Let an index lead from a member to their offers; none leads from an obligation any more."""
    # Dropped first, as in 0009.
    op.drop_index("offer_by_obligation", "offer")
    op.create_index("offer_by_member", "offer", ["member_id"])
