"""The schema of access."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import (
    INSTANT,
)

revision = "initial"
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
        "canvass_link",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("until", INSTANT, nullable=False),
        sa.Column("devices", sa.Integer, nullable=False),
        sa.Column("opened", sa.Integer, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("revoked_at", INSTANT),
        sa.Column("label", sa.String(100)),
        sa.Column("activity_id", sa.Uuid),
        sa.Column("creator", sa.String(64)),
    )
    op.create_index("ix_canvass_link_creator", "canvass_link", ["creator"])
    op.create_index("canvass_link_by_unit", "canvass_link", ["unit", "created_at", "id"])
    op.create_index("canvass_link_by_digest", "canvass_link", ["digest"], unique=True)
    op.create_table(
        "organisation",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("name", sa.String(60)),
        sa.Column("colour", sa.String(7), nullable=False),
        sa.Column("logo", sa.Text),
    )
    op.create_table(
        "status_report",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("checked_at", INSTANT, nullable=False),
        sa.Column("report", sa.JSON, nullable=False),
    )
    op.create_table(
        "known_role",
        sa.Column("role_id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("role", sa.String(40), nullable=False),
        sa.Column("started_on", sa.Date),
        sa.Column("ended_on", sa.Date),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
        sa.Column("changed_at", INSTANT, nullable=False),
    )
    op.create_index("known_role_by_member", "known_role", ["member_id"])
    op.create_table(
        "sign_in",
        sa.Column("digest", sa.LargeBinary, primary_key=True),
        sa.Column("state", sa.String(64), nullable=False),
        sa.Column("nonce", sa.String(64), nullable=False),
        sa.Column("verifier", sa.String(128), nullable=False),
        sa.Column("expires_at", INSTANT, nullable=False),
        sa.Column("is_own_device", sa.Boolean, nullable=False),
    )
    op.create_table(
        "challenge",
        sa.Column("value", sa.LargeBinary, primary_key=True),
        sa.Column("expires_at", INSTANT, nullable=False),
    )
    op.create_table(
        "invitation",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("role", sa.String(40), nullable=False),
        sa.Column("cause", sa.String(20), nullable=False),
        sa.Column("state", sa.String(20), nullable=False),
        sa.Column("digest", sa.LargeBinary),
        sa.Column("address_id", sa.Uuid),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("due_at", INSTANT, nullable=False),
        sa.Column("expires_at", INSTANT, nullable=False),
    )
    op.create_index("invitation_by_member", "invitation", ["member_id"], unique=True)
    op.create_index("invitation_by_digest", "invitation", ["digest"], unique=True)
    op.create_table(
        "passkey",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("reach", sa.String(64), nullable=False),
        sa.Column("credential_id", sa.LargeBinary, nullable=False),
        sa.Column("public_key", sa.LargeBinary, nullable=False),
        sa.Column("sign_count", sa.BigInteger, nullable=False),
        sa.Column("device", sa.String(40)),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("used_at", INSTANT, nullable=False),
    )
    op.create_index("passkey_by_member", "passkey", ["member_id"])
    op.create_index("passkey_by_credential", "passkey", ["credential_id"], unique=True)
    op.create_table(
        "person_session",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("method", sa.String(20), nullable=False),
        sa.Column("reach", sa.String(64)),
        sa.Column("passkey_id", sa.Uuid),
        sa.Column("device", sa.String(40)),
        sa.Column("is_own_device", sa.Boolean, nullable=False),
        sa.Column("opened_at", INSTANT, nullable=False),
        sa.Column("used_at", INSTANT, nullable=False),
        sa.Column("ends_at", INSTANT, nullable=False),
    )
    op.create_index("person_session_by_digest", "person_session", ["digest"], unique=True)
    op.create_index("person_session_by_member", "person_session", ["member_id"])
    op.create_table(
        "sign_in_code",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("address", sa.String(64), nullable=False),
        sa.Column("browser", sa.LargeBinary, nullable=False),
        sa.Column("attempts", sa.Integer, nullable=False),
        sa.Column("sent_at", INSTANT, nullable=False),
    )
    op.create_index("sign_in_code_by_address", "sign_in_code", ["address"])
    op.create_table(
        "connection",
        sa.Column("name", sa.String(64), primary_key=True),
        sa.Column("scopes", sa.Text, nullable=False),
        sa.Column("events", sa.Text, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("secret_digest", sa.LargeBinary, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("last_used_at", INSTANT),
        sa.Column("owner_id", sa.Uuid),
        sa.Column("suspended_at", INSTANT),
        sa.Column("is_suspension_final", sa.Boolean, nullable=False),
    )
    op.create_table(
        "webhook",
        sa.Column(
            "name",
            sa.String(64),
            sa.ForeignKey("connection.name", ondelete="CASCADE"),
            primary_key=True,
        ),
        sa.Column("url", sa.String(500), nullable=False),
        sa.Column("secret", sa.LargeBinary, nullable=False),
        sa.Column("events", sa.JSON, nullable=False),
        sa.Column("owner_id", sa.Uuid),
        sa.Column("suspended_at", INSTANT),
        sa.Column("is_suspension_final", sa.Boolean, nullable=False),
    )
    op.create_table(
        "webhook_position",
        sa.Column(
            "webhook",
            sa.String(64),
            sa.ForeignKey("webhook.name", ondelete="CASCADE"),
            primary_key=True,
        ),
        sa.Column("source", sa.String(20), primary_key=True),
        sa.Column("epoch", sa.String(36), nullable=False),
        sa.Column("position", sa.BigInteger, nullable=False),
        sa.Column("start_position", sa.BigInteger, nullable=False),
        sa.Column("started_at", INSTANT, nullable=False),
        sa.Column("failures", sa.Integer, nullable=False),
        sa.Column("retry_at", INSTANT),
        sa.Column("error", sa.String(200)),
        sa.Column("delivered_at", INSTANT),
        sa.Column("leased_until", INSTANT),
    )
    op.create_table("erased_member", sa.Column("member_id", sa.Uuid, primary_key=True))
