"""Stores the reports for the party's own counters."""

import sqlalchemy as sa
from alembic import op

revision = "counter_reports"
down_revision = "request_digests"

INSTANT = sa.DateTime(timezone=True)


def upgrade() -> None:
    op.create_table(
        "counter_report",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("counter", sa.String(40), nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("day", sa.Date, nullable=False),
        sa.Column("count", sa.Integer, nullable=False),
        sa.Column("entered_by", sa.Uuid),
        sa.Column("logged_at", INSTANT, nullable=False),
        sa.Column("voided_at", INSTANT),
        sa.Column("sender", sa.LargeBinary),
    )
    op.create_index("counter_report_by_day", "counter_report", ["day", "id"])
    op.create_index("counter_report_by_unit", "counter_report", ["unit", "day", "id"])
    op.create_index("counter_report_by_sender", "counter_report", ["sender", "day", "id"])
    by_officer = sa.text("entered_by IS NOT NULL")
    op.create_index(
        "counter_report_by_officer",
        "counter_report",
        ["entered_by"],
        postgresql_where=by_officer,
        sqlite_where=by_officer,
    )
