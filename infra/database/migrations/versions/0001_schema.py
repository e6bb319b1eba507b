"""The tables that every service has."""

from uuid import uuid4

import sqlalchemy as sa
from alembic import op

from infra.database import partitions
from infra.database.migrations.operations import (
    BIG_KEY,
    INSTANT,
)
from infra.localisation import clock

revision = "initial"
down_revision = None


def upgrade() -> None:
    epoch = str(uuid4())
    op.create_table(
        "cursor",
        sa.Column("subscription", sa.String(80), primary_key=True),
        sa.Column("source", sa.String(40), primary_key=True),
        sa.Column("epoch", sa.String(36), nullable=False),
        sa.Column("position", sa.BigInteger, nullable=False),
        sa.Column("behind", sa.Boolean, nullable=False),
        sa.Column("names", sa.Text, nullable=False, server_default=""),
        sa.Column("attempts", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_table(
        "dead_letter",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("subscription", sa.String(80), nullable=False),
        sa.Column("type", sa.String(120)),
        sa.Column("body", sa.LargeBinary, nullable=False),
        sa.Column("error", sa.Text, nullable=False),
        sa.Column("attempts", sa.Integer, nullable=False),
        sa.Column("first_failed_at", INSTANT, nullable=False),
        sa.Column("failed_at", INSTANT, nullable=False),
        sa.Column("retry_at", INSTANT),
    )
    op.create_index("dead_letter_queue", "dead_letter", ["subscription", "retry_at", "id"])
    op.create_table(
        "feed",
        sa.Column("position", sa.BigInteger, primary_key=True, autoincrement=False),
        sa.Column("event_id", sa.Uuid, nullable=False),
        sa.Column("name", sa.String(80), nullable=False),
        sa.Column("time", INSTANT, nullable=False),
        sa.Column("body", sa.Text, nullable=False),
        postgresql_partition_by="RANGE (position)",
    )
    feed_epoch = op.create_table(
        "feed_epoch",
        sa.Column("since", sa.BigInteger, primary_key=True, autoincrement=False),
        sa.Column("epoch", sa.String(36), nullable=False),
    )
    op.bulk_insert(feed_epoch, [{"since": 1, "epoch": epoch}])
    feed_head = op.create_table(
        "feed_head",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("epoch", sa.String(36), nullable=False),
        sa.Column("head", sa.BigInteger, nullable=False),
        sa.Column("partitioned_until", sa.BigInteger),
        sa.Column("backed_up_at", INSTANT),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("restored_at", INSTANT),
        sa.Column("version_floor", sa.Integer, nullable=False, server_default="0"),
    )
    head = {"id": 1, "epoch": epoch, "head": 0, "created_at": clock.now()}
    op.bulk_insert(feed_head, [head | {"partitioned_until": _create_partitions()}])
    op.create_table(
        "token_revocation",
        sa.Column("digest", sa.LargeBinary, primary_key=True),
        sa.Column("issued_before", INSTANT, primary_key=True),
    )
    op.create_table(
        "attempt",
        sa.Column("id", BIG_KEY, primary_key=True, autoincrement=True),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("expires_at", INSTANT, nullable=False),
    )
    op.create_index("attempt_by_digest", "attempt", ["digest"])
    op.create_table(
        "processed_events",
        sa.Column("subscription", sa.String(80), primary_key=True),
        sa.Column("source", sa.String(40), primary_key=True),
        sa.Column("epoch", sa.String(36), primary_key=True),
        sa.Column("block", sa.BigInteger, primary_key=True),
        sa.Column("bits", sa.LargeBinary, nullable=False),
    )
    op.create_table(
        "outbox",
        sa.Column("id", BIG_KEY, primary_key=True),
        sa.Column("event_id", sa.Uuid, nullable=False),
        sa.Column("name", sa.String(80), nullable=False),
        sa.Column("time", INSTANT, nullable=False),
        sa.Column("body", sa.Text, nullable=False),
    )
    published = op.create_table(
        "published",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("position", sa.BigInteger, nullable=False),
    )
    op.bulk_insert(published, [{"id": 1, "position": 0}])
    tree_version = op.create_table(
        "tree_version",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("version", sa.BigInteger, nullable=False),
    )
    op.bulk_insert(tree_version, [{"id": 1, "version": 0}])
    op.create_table(
        "unit",
        sa.Column("code", sa.String(64), primary_key=True),
        sa.Column("name", sa.String(200), nullable=False),
        sa.Column("kind", sa.String(20), nullable=False),
        sa.Column("parent", sa.String(64)),
        sa.Column("population", sa.Integer),
        sa.Column("open", sa.Boolean, nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("valid_from", sa.Date, nullable=False),
        sa.Column("successor", sa.String(64)),
    )
    op.create_index("ix_unit_parent", "unit", ["parent"])
    op.create_table(
        "picture",
        sa.Column("kind", sa.String(20), primary_key=True),
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("alt", sa.String(200), nullable=False),
        sa.Column("version", sa.String(16), nullable=False),
        sa.Column("large", sa.LargeBinary, nullable=False),
        sa.Column("small", sa.LargeBinary, nullable=False),
    )
    op.create_table(
        "empty_epoch",
        sa.Column("epoch", sa.String(36), primary_key=True),
        sa.Column("since", sa.BigInteger, nullable=False),
    )
    op.create_table(
        "recovery_canary",
        sa.Column("id", sa.Text, primary_key=True),
        prefixes=["UNLOGGED"] if op.get_bind().dialect.name == "postgresql" else [],
    )
    op.create_table(
        "event_loss",
        sa.Column("source", sa.String(40), primary_key=True),
        sa.Column("epoch", sa.String(36), primary_key=True),
        sa.Column("after", sa.BigInteger, nullable=False),
        sa.Column("count", sa.BigInteger, nullable=False),
        sa.Column("acknowledged", sa.BigInteger, nullable=False),
        sa.Column("found_at", INSTANT, nullable=False),
    )
    op.create_table(
        "job_fault",
        sa.Column("job", sa.Text, primary_key=True),
        sa.Column("state", sa.Text, nullable=False),
        sa.Column("error", sa.Text, nullable=False),
        sa.Column("since", INSTANT, nullable=False),
        sa.Column("failed_at", INSTANT, nullable=False),
        sa.Column("renewed_at", INSTANT, nullable=False),
    )
    op.create_table(
        "process_start",
        sa.Column("place", sa.Text, primary_key=True),
        sa.Column("started_at", INSTANT, nullable=False),
        sa.Column("has_stopped", sa.Boolean, nullable=False),
        sa.Column("crashes", sa.Integer, nullable=False),
        sa.Column("alarm_until", INSTANT),
    )
    op.create_table(
        "change_entry",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("at", INSTANT, nullable=False),
        sa.Column("operation", sa.Text, nullable=False),
        sa.Column("effect", sa.Text),
        sa.Column("unit", sa.Text, nullable=False),
        sa.Column("record", sa.Text, index=True),
        sa.Column("is_routine", sa.Boolean, nullable=False),
        sa.Column("who", sa.Text, nullable=False, index=True),
        sa.Column("who_roles", sa.Text),
        sa.Column("who_unit", sa.String(64)),
    )
    op.create_index("change_entry_by_time", "change_entry", ["is_routine", "at", "id"])


def _create_partitions() -> int | None:
    """Partition the event feed; return the highest position that fits, or None on SQLite."""
    connection = op.get_bind()
    return partitions.extend(connection, 0, 0) if connection.dialect.name == "postgresql" else None
