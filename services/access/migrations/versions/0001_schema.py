"""The schema of access. Until 1.0, edit this migration instead of adding one."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import (
    INSTANT,
    draft_revision,
)

revision = draft_revision(__file__)
down_revision = None


def upgrade() -> None:
    op.create_table(
        "code",
        sa.Column("digest", sa.LargeBinary, primary_key=True),
        sa.Column("link_id", sa.Uuid, nullable=False),
        sa.Column("subject", sa.String(64), nullable=False),
        sa.Column("expires_at", INSTANT, nullable=False),
        sa.Column("used_by", sa.Uuid),
    )
    op.create_table(
        "consultation_link",
        sa.Column("digest", sa.LargeBinary, primary_key=True),
        sa.Column("consultation_id", sa.Uuid, nullable=False),
        sa.Column("member_id", sa.Uuid),
        sa.Column("created_at", INSTANT, nullable=False),
    )
    op.create_index("ix_consultation_link_member_id", "consultation_link", ["member_id"])
    op.create_index("ix_consultation_link_created_at", "consultation_link", ["created_at"])
    op.create_table(
        "device_session",
        sa.Column("device_id", sa.Uuid, primary_key=True),
        sa.Column("link_id", sa.Uuid, primary_key=True),
        sa.Column("id", sa.Uuid, nullable=False),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("subject", sa.String(64), nullable=False),
        sa.Column("opened_at", INSTANT, nullable=False),
        sa.Column("used_at", INSTANT, nullable=False),
        sa.Column("revoked_at", INSTANT),
    )
    op.create_index("device_session_by_id", "device_session", ["id"], unique=True)
    op.create_index("device_session_by_link", "device_session", ["link_id"])
    op.create_index("device_session_by_digest", "device_session", ["digest"], unique=True)
    op.create_table(
        "link",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("role", sa.String(20), nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("until", INSTANT, nullable=False),
        sa.Column("devices", sa.Integer, nullable=False),
        sa.Column("opened", sa.Integer, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("revoked_at", INSTANT),
        sa.Column("label", sa.String(100)),
        sa.Column("assignment_id", sa.Uuid),
        sa.Column("activity_id", sa.Uuid),
        sa.Column("creator", sa.String(64)),
        sa.Column("creator_session_id", sa.Uuid),
    )
    op.create_index("ix_link_creator", "link", ["creator"])
    op.create_index("ix_link_assignment_id", "link", ["assignment_id"])
    op.create_index("link_by_unit", "link", ["unit", "created_at", "id"])
    op.create_index("link_by_digest", "link", ["digest"], unique=True)
    op.create_index("link_by_creator_session", "link", ["creator_session_id"])
    op.create_table(
        "organisation",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("name", sa.String(60)),
        sa.Column("colour", sa.String(7), nullable=False),
        sa.Column("logo", sa.Text),
    )
    op.create_table(
        "post",
        sa.Column("assignment_id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("role", sa.String(40), nullable=False),
        sa.Column("started_on", sa.Date),
        sa.Column("ended_on", sa.Date),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_index("post_by_member", "post", ["member_id"])
    op.create_table(
        "sign_in",
        sa.Column("digest", sa.LargeBinary, primary_key=True),
        sa.Column("state", sa.String(64)),
        sa.Column("nonce", sa.String(64), nullable=False),
        sa.Column("verifier", sa.String(128), nullable=False),
        sa.Column("expires_at", INSTANT, nullable=False),
        sa.Column("member_id", sa.Uuid),
    )
