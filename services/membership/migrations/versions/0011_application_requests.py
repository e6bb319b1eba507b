"""Lets the log link an application's confirmation to the request that sent the form."""

import sqlalchemy as sa
from alembic import op

revision = "application_requests"
down_revision = "request_digests"


def upgrade() -> None:
    op.add_column("application", sa.Column("request_id", sa.String(64)))
