"""The schema of mail."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import INSTANT

revision = "initial"
down_revision = None


def upgrade() -> None:
    op.create_table(
        "choice",
        sa.Column("person_id", sa.Uuid, primary_key=True),
        sa.Column("name", sa.String(20), primary_key=True),
        sa.Column("wanted", sa.Boolean, nullable=False),
        sa.Column("is_from_merge", sa.Boolean, nullable=False, server_default=sa.false()),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("changed_at", INSTANT, nullable=False),
    )
    op.create_table(
        "merged_person",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("into_id", sa.Uuid),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_index("merged_person_by_target", "merged_person", ["into_id"])
    op.create_table(
        "smtp_relay",
        sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("run", sa.JSON, nullable=False),
        sa.Column("refusals", sa.Integer, nullable=False),
        sa.Column("reply", sa.String(200), nullable=False),
        sa.Column("started_at", INSTANT, nullable=False),
        sa.Column("tried_at", INSTANT, nullable=False),
        sa.Column("paused_until", INSTANT),
    )
    op.create_table(
        "quota_use",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("used_at", INSTANT, nullable=False),
        sa.Column("messages", sa.Integer, nullable=False),
        sa.Column("priority", sa.Integer, nullable=False),
    )
    op.create_table(
        "mail_template",
        sa.Column("kind", sa.String(60), primary_key=True),
        sa.Column("language", sa.String(2), primary_key=True),
        sa.Column("subject", sa.String(200), nullable=False),
        sa.Column("text", sa.Text, nullable=False),
    )
    op.create_table(
        "message",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("kind", sa.String(60), nullable=False),
        sa.Column("source", sa.String(20)),
        sa.Column("about_id", sa.Uuid),
        sa.Column("about_ids", sa.JSON),
        sa.Column("unit", sa.String(64)),
        sa.Column("subject", sa.String(200)),
        sa.Column("text", sa.Text),
        sa.Column("role", sa.String(200)),
        sa.Column("day", sa.Date),
        sa.Column("connection_name", sa.String(64)),
        sa.Column("audience", sa.JSON),
        sa.Column("is_prepared", sa.Boolean, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("due_at", INSTANT, nullable=False),
        sa.Column("stopped_at", INSTANT),
        sa.Column("creator", sa.Uuid),
        sa.Column("is_summons", sa.Boolean, nullable=False, server_default=sa.false()),
        sa.Column("board_only", sa.Boolean, nullable=False, server_default=sa.false()),
        sa.Column("digest", sa.LargeBinary),
        sa.Column("send_at", INSTANT),
        sa.Column("files", sa.JSON),
        sa.Column("correlation_id", sa.String(64)),
        # Last, since SQLite reads through a large value to reach the columns after it.
        sa.Column("encoded_files", sa.LargeBinary),
        sa.Column("ordered_by", sa.Text),
        sa.Column("paused_at", INSTANT),
    )
    op.create_index("message_to_prepare", "message", ["is_prepared", "due_at"])
    op.create_index("message_by_unit", "message", ["unit", "created_at", "id"])
    op.create_table(
        "delivery",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("message_id", sa.Uuid, sa.ForeignKey("message.id"), nullable=False),
        sa.Column("addressee_id", sa.Uuid),
        sa.Column("priority", sa.Integer, nullable=False),
        sa.Column("state", sa.String(20), nullable=False),
        sa.Column("reason", sa.String(20)),
        sa.Column("due_at", INSTANT, nullable=False),
        sa.Column("attempts", sa.Integer, nullable=False),
        sa.Column("restarts", sa.Integer, nullable=False, server_default="0"),
        sa.Column("sent_at", INSTANT),
        sa.Column("address_id", sa.Uuid),
        sa.Column("offered_id", sa.Uuid),
        sa.Column("token_digest", sa.LargeBinary),
        sa.Column("secret", sa.LargeBinary),
        sa.Column("expires_at", INSTANT),
    )
    op.create_index("delivery_once", "delivery", ["message_id", "addressee_id"], unique=True)
    op.create_index("delivery_queue", "delivery", ["state", "priority", "due_at"])
    op.create_index("delivery_by_state", "delivery", ["message_id", "state", "reason"])
    op.create_index("delivery_by_addressee", "delivery", ["addressee_id"])
    op.create_index("delivery_by_token", "delivery", ["token_digest"], unique=True)
    if op.get_bind().dialect.name == "postgresql":
        # Statistics gathered between mailings say that nothing waits. The planner would then find
        # one delivery by reading all waiting ones, in place of using its primary key.
        op.execute("ALTER TABLE delivery ALTER state SET STATISTICS 0")
    op.create_table(
        "shared_copy",
        sa.Column(
            "delivery_id",
            sa.Uuid,
            sa.ForeignKey("delivery.id", ondelete="CASCADE"),
            primary_key=True,
        ),
        sa.Column("person_id", sa.Uuid, primary_key=True),
    )
    op.create_index("shared_copy_by_person", "shared_copy", ["person_id"])
    op.create_table("erased_member", sa.Column("member_id", sa.Uuid, primary_key=True))
    op.create_table(
        "skipped_step",
        sa.Column("unit", sa.Text, primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("step", sa.Text, primary_key=True),
    )
