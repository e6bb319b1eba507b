"""Lets a message be sent in the trace of the request that caused it."""

import sqlalchemy as sa
from alembic import op

revision = "message_traces"
down_revision = "references_to_members"


def upgrade() -> None:
    op.add_column("message", sa.Column("traceparent", sa.String(55)))
