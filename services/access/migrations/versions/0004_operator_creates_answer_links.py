"""Only the operator creates the links of a consultation, so they have no unit."""

from alembic import op

revision = "0004"
down_revision = "0003"


def upgrade() -> None:
    op.drop_column("consultation_link", "unit")
