"""Adds the time at which a member's personal details were last changed."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "details_changed"
down_revision = "references_to_members"


def upgrade() -> None:
    op.add_column("member", sa.Column("details_changed_at", INSTANT))
