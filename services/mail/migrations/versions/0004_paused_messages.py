"""Note who ordered a message, and whether it waits for a chair."""

import sqlalchemy as sa
from alembic import op

from infra.database import Instant

revision = "v1_0_paused_messages"
down_revision = "v1_0_published_choices"


def upgrade() -> None:
    op.add_column("message", sa.Column("ordered_by", sa.Text))
    op.add_column("message", sa.Column("paused_at", Instant))
