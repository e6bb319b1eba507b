"""Store a consultation's extension, and when a draft was edited. Old drafts count from today."""

import sqlalchemy as sa
from alembic import op

from infra.database import Instant

revision = "v1_0_extensions"
down_revision = "v1_0_host_offers"


def upgrade() -> None:
    op.add_column("consultation", sa.Column("extended_from", Instant))
    op.add_column("consultation", sa.Column("edited_on", sa.Date))
    op.execute("UPDATE consultation SET edited_on = CURRENT_DATE WHERE is_draft")
