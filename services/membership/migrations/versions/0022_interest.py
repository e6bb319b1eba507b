"""Interest from the public page, and the keys that withdraw it."""

import sqlalchemy as sa
from alembic import op

revision = "0022"
down_revision = "0021"


def upgrade() -> None:
    op.add_column("prospect", sa.Column("wish", sa.String(10)))
    op.create_table(
        "interest_key",
        sa.Column("digest", sa.LargeBinary, primary_key=True),
        sa.Column("prospect_id", sa.Uuid, nullable=False, index=True),
        sa.Column("person_mark", sa.LargeBinary, nullable=False, index=True),
    )
