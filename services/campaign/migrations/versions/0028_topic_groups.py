"""Topics are counted for groups of reports, so that none is tied to a door."""

import sqlalchemy as sa
from alembic import op

revision = "0028"
down_revision = "0027"


def upgrade() -> None:
    op.create_table(
        "group_topic",
        sa.Column("topic_group", sa.Uuid, primary_key=True),
        sa.Column("topic", sa.String(50), primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("month", sa.Date, nullable=False),
        sa.Column("logged_on", sa.Date, nullable=False),
        sa.Column("conversations", sa.Integer, nullable=False),
    )
    op.create_index("group_topic_by_unit", "group_topic", ["unit", "month"])
    op.add_column("conversation", sa.Column("topic_group", sa.Uuid))
    in_group = sa.text("topic_group IS NOT NULL")
    op.create_index(
        "conversation_by_topic_group",
        "conversation",
        ["topic_group"],
        postgresql_where=in_group,
        sqlite_where=in_group,
    )
