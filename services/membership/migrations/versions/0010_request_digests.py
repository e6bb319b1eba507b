"""Lets a petition or a role recognise the request that created it after an edit."""

import sqlalchemy as sa
from alembic import op

revision = "request_digests"
down_revision = "details_changed"


def upgrade() -> None:
    op.add_column("petition", sa.Column("digest", sa.LargeBinary))
    op.add_column("held_role", sa.Column("digest", sa.LargeBinary))
