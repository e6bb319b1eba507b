"""The schema of metrics."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects.postgresql import JSONB

from infra.database.migrations.operations import BIG_KEY, INSTANT

revision = "initial"
down_revision = None


def upgrade() -> None:
    op.create_table(
        "baseline",
        sa.Column("goal", sa.String(60), primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("value", sa.Float, nullable=False),
        sa.Column("source", sa.String(200), nullable=False),
        sa.Column("set_by", sa.String(200), nullable=False),
        sa.Column("set_at", INSTANT, nullable=False),
    )
    op.create_table(
        "counted_activity",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("held_on", sa.Date, nullable=False),
        sa.Column("held", sa.Boolean, nullable=False),
        sa.Column("members", sa.Integer, nullable=False),
        sa.Column("guests", sa.Integer, nullable=False),
    )
    op.create_table(
        "counted_ask",
        sa.Column("prospect_id", sa.Uuid, primary_key=True),
        sa.Column("asks", sa.JSON().with_variant(JSONB(), "postgresql"), nullable=False),
    )
    op.create_table(
        "counted_role",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("role", sa.String(40), nullable=False),
        sa.Column("started_on", sa.Date),
        sa.Column("ended_on", sa.Date),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
        sa.Column("holder_id", sa.Uuid),
        sa.Column("term_changes", sa.JSON),
    )
    op.create_index("ix_counted_role_unit_role", "counted_role", ["unit", "role"])
    op.create_index("ix_counted_role_member_id", "counted_role", ["member_id"])
    op.create_table(
        "counted_commitment",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("key", sa.String(64), primary_key=True),
        sa.Column("fulfilled_on", sa.Date, primary_key=True),
        sa.Column("count", sa.Integer, nullable=False, server_default="1"),
    )
    op.create_table(
        "metrics_merged_member",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("into_id", sa.Uuid),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_table(
        "counted_obligation",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("due_on", sa.Date),
        sa.Column("counted", sa.Boolean, nullable=False),
        sa.Column("on_time", sa.Boolean, nullable=False),
        sa.Column("took_part", sa.Boolean, nullable=False),
    )
    op.create_table(
        "counted_offer",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("offered_on", sa.Date),
        sa.Column("completed_on", sa.Date),
    )
    op.create_index("ix_counted_offer_member_id", "counted_offer", ["member_id"])
    op.create_table(
        "day_counter",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("measure", sa.String(80), primary_key=True),
        sa.Column("day", sa.Date, primary_key=True),
        sa.Column("value", sa.BigInteger, nullable=False),
        sa.Column("own", sa.BigInteger, nullable=False),
    )
    op.create_table(
        "goal_status",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("goal", sa.String(60), primary_key=True),
        sa.Column("status", sa.String(20), nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
    )
    op.create_table(
        "panel_count",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("goal", sa.String(60), primary_key=True),
        sa.Column("wave_id", sa.Uuid, primary_key=True),
        sa.Column("closed_on", sa.Date, nullable=False),
        sa.Column("answers", sa.Integer, nullable=False),
        sa.Column("good", sa.Integer, nullable=False),
        sa.Column("shown", sa.Boolean, nullable=False),
    )
    op.create_table(
        "metrics_unit_version",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("version", sa.Integer, primary_key=True),
        sa.Column("parent", sa.String(64)),
        sa.Column("valid_from", sa.Date, nullable=False),
    )
    op.create_table(
        "rebuild",
        sa.Column("number", BIG_KEY, primary_key=True),
        sa.Column("id", sa.Uuid, nullable=False),
        sa.Column("state", sa.String(10), nullable=False),
        sa.Column("sources", sa.JSON, nullable=False),
        sa.Column("started_at", INSTANT, nullable=False),
        sa.Column("finished_at", INSTANT),
        sa.Column("error", sa.Text),
        sa.UniqueConstraint("id"),
    )
    op.create_table(
        "target",
        sa.Column("goal", sa.String(60), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("local", sa.Boolean, primary_key=True),
        sa.Column("value", sa.Float),
        sa.Column("set_by", sa.String(200), nullable=False),
        sa.Column("set_at", INSTANT, nullable=False),
    )
    op.create_table(
        "target_change",
        sa.Column("number", BIG_KEY, primary_key=True),
        sa.Column("goal", sa.String(60), nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("year", sa.Integer),
        sa.Column("what", sa.String(20), nullable=False),
        sa.Column("how", sa.String(20), nullable=False),
        sa.Column("previous", sa.Float),
        sa.Column("value", sa.Float),
        sa.Column("source", sa.String(200)),
        sa.Column("changed_by", sa.String(200), nullable=False),
        sa.Column("changed_at", INSTANT, nullable=False),
    )
    op.create_index("target_change_of_unit", "target_change", ["unit", "goal", "number"])
    op.create_table(
        "merged_unit",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("merged_on", sa.Date, primary_key=True),
        sa.Column("successor", sa.String(64), nullable=False),
        sa.Column("merged_at", INSTANT, nullable=False),
    )
    op.create_table(
        "reported_segment",
        sa.Column("day", sa.Date, primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("segment", sa.String(40), primary_key=True),
        sa.Column("count", sa.Integer, nullable=False),
    )
    op.create_table(
        "reported_year",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("version", sa.Integer, primary_key=True),
        sa.Column("day", sa.Date, nullable=False),
        sa.Column("volunteers", sa.Integer, nullable=False),
        sa.Column("workplaces_reached", sa.Integer, nullable=False),
    )
    op.create_table(
        "year_counter",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("measure", sa.String(80), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("value", sa.BigInteger, nullable=False),
    )
    op.create_table(
        "verification",
        sa.Column("id", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("verified_at", INSTANT, nullable=False),
        sa.Column("differences", sa.Integer, nullable=False),
    )
    op.create_table(
        "scoreboard_version",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("version", sa.BigInteger, nullable=False),
    )
