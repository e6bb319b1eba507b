"""Lets a workplace, a plan's entry or a statement recognise its first request after an edit."""

import sqlalchemy as sa
from alembic import op

revision = "request_digests"
down_revision = "reconciled_reports"


def upgrade() -> None:
    op.add_column("workplace", sa.Column("digest", sa.LargeBinary))
    op.add_column("annual_plan_entry", sa.Column("digest", sa.LargeBinary))
    op.add_column("consultation_statement", sa.Column("digest", sa.LargeBinary))
