"""Store members' offers to host an activity."""

import sqlalchemy as sa
from alembic import op

from infra.database import Instant

revision = "v1_0_host_offers"
down_revision = "v1_0_one_result"


def upgrade() -> None:
    for table, name in (("template", "members_may_host"), ("activity", "is_hosted")):
        op.add_column(table, sa.Column(name, sa.Boolean, nullable=False, server_default=sa.false()))
    op.create_table(
        "host_offer",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("template_id", sa.Uuid, nullable=False),
        sa.Column("starts_at", Instant, nullable=False),
        sa.Column("ends_at", Instant, nullable=False),
        sa.Column("place", sa.String(200)),
        sa.Column("link", sa.String(500)),
        sa.Column("leader_is_public", sa.Boolean, nullable=False),
        sa.Column("notice_version", sa.Integer),
        sa.Column("expires_at", Instant, nullable=False),
        sa.Column("answer", sa.String(10)),
    )
