"""The schema of training."""

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import (
    INSTANT,
    where,
)

revision = "initial"
down_revision = None


def upgrade() -> None:
    op.create_table(
        "completion",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("course_id", sa.Uuid, nullable=False),
        sa.Column("session_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("completed_on", sa.Date, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("voided_at", INSTANT),
        sa.Column("merged_from", sa.Uuid),
        sa.Column("is_duplicate", sa.Boolean, nullable=False, server_default=sa.false()),
    )
    op.create_index("completion_by_session", "completion", ["session_id"])
    op.create_index("completion_by_member", "completion", ["member_id", "course_id"])
    op.create_table(
        "course",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("version", sa.Integer, nullable=False, server_default="1"),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("description", sa.Text),
        sa.Column("partner_names", sa.JSON),
        sa.Column("digest", sa.LargeBinary),
        sa.Column("always_open", sa.Boolean, nullable=False, server_default=sa.false()),
        sa.Column("link", sa.String(500)),
    )
    op.create_index("course_by_unit", "course", ["unit", "id"])
    op.create_index("course_by_kind", "course", ["kind", "id"])
    op.create_table(
        "introduction_text",
        sa.Column("language", sa.String(2), primary_key=True),
        sa.Column("text", sa.Text, nullable=False),
    )
    op.create_table(
        "course_requirement",
        sa.Column("course_id", sa.Uuid, sa.ForeignKey("course.id"), primary_key=True),
        sa.Column("required_id", sa.Uuid, sa.ForeignKey("course.id"), primary_key=True),
    )
    op.create_table(
        "course_session",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("course_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("starts_on", sa.Date, nullable=False),
        sa.Column("mode", sa.String(20), nullable=False),
        sa.Column("starts_at", INSTANT),
        sa.Column("ends_at", INSTANT),
        sa.Column("ends_on", sa.Date),
        sa.Column("place", sa.String(64)),
        sa.Column("link", sa.String(500)),
        sa.Column("capacity", sa.Integer),
        sa.Column("status", sa.String(20), nullable=False, server_default="planned"),
        sa.Column("cancel_reason", sa.String(20)),
        sa.Column("version", sa.Integer, nullable=False, server_default="1"),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("open", sa.Boolean, nullable=False, server_default=sa.true()),
        sa.Column("seat_changes", sa.Integer, nullable=False, server_default="0"),
        sa.Column("address", sa.String(200)),
        sa.Column("digest", sa.LargeBinary),
        sa.Column("nobody_completed", sa.Boolean, nullable=False, server_default=sa.false()),
    )
    op.create_index("course_session_by_day", "course_session", ["starts_on", "id"])
    op.create_index("course_session_by_unit", "course_session", ["unit", "starts_on", "id"])
    op.create_index("course_session_by_course", "course_session", ["course_id", "starts_on", "id"])
    op.create_table(
        "training_merged_member",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("into_id", sa.Uuid),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_table(
        "enrolment",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("session_id", sa.Uuid, sa.ForeignKey("course_session.id"), nullable=False),
        sa.Column("member_id", sa.Uuid),
        sa.Column("number", sa.Integer, nullable=False),
        sa.Column("enrolled_at", INSTANT, nullable=False),
        sa.Column("state", sa.String(20), nullable=False),
        sa.Column("state_at_cancellation", sa.String(20)),
        sa.Column("merged_from", sa.Uuid),
        sa.Column("offer_id", sa.Uuid),
        sa.UniqueConstraint("session_id", "member_id"),
    )
    op.create_index("enrolment_by_merge", "enrolment", ["merged_from"])
    op.create_index("enrolment_by_number", "enrolment", ["session_id", "number", "id"])
    op.create_index("enrolment_by_state", "enrolment", ["session_id", "state", "number"])
    op.create_index("enrolment_by_member", "enrolment", ["member_id"])
    op.create_table(
        "membership_start",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("event_id", sa.Uuid, primary_key=True),
        sa.Column("joined_on", sa.Date, nullable=False),
        sa.Column("previous_left_on", sa.Date),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_table(
        "membership_end",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("left_on", sa.Date, primary_key=True),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_table(
        "training_transfer",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("moved_on", sa.Date, primary_key=True),
        sa.Column("event_id", sa.Uuid, primary_key=True),
        sa.Column("to_unit", sa.String(64), nullable=False),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_table(
        "moved_record",
        sa.Column("record_id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, primary_key=True),
    )
    op.create_index("ix_moved_record_member_id", "moved_record", ["member_id"])
    op.create_table(
        "obligation",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("counted_in", sa.String(64)),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("opened_on", sa.Date, nullable=False),
        sa.Column("previous_left_on", sa.Date),
        sa.Column("due_on", sa.Date),
        sa.Column("offered_on", sa.Date),
        sa.Column("completed_on", sa.Date),
        sa.Column("status", sa.String(20), nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column(
            "due_order",
            sa.Date,
            sa.Computed("coalesce(due_on, '9999-12-31')", persisted=True),
            nullable=False,
        ),
        sa.Column("opened_in", sa.String(64), nullable=False),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_index("obligation_by_member", "obligation", ["member_id"])
    op.create_index("obligation_by_due", "obligation", ["due_order", "id"])
    op.create_index("obligation_by_status", "obligation", ["status", "due_order", "id"])
    op.create_index(
        "obligation_by_deadline", "obligation", ["due_order", "id"], **where("status = 'open'")
    )
    # A covering index: it has every column that the summary of obligations reads.
    summed = ["kind", "due_order", "offered_on", "completed_on", "member_id", "opened_on"]
    op.create_index("obligation_summary", "obligation", ["unit", "status", *summed])
    # SQLite prefers the newest of two equally good indexes, so this one is created last.
    op.create_index(
        "obligation_of_unit",
        "obligation",
        ["unit", "due_order", "id"],
        postgresql_include=["status"],
    )
    op.create_table(
        "offer",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("obligation_id", sa.Uuid),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("session_id", sa.Uuid, nullable=False),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("offered_on", sa.Date, nullable=False),
        sa.Column("via", sa.String(64)),
        sa.Column("recorded_at", INSTANT, nullable=False),
        sa.Column("withdrawn_at", INSTANT),
        sa.Column("sender", sa.LargeBinary),
    )
    op.create_index("offer_by_member", "offer", ["member_id"])
    op.create_index("offer_by_session", "offer", ["session_id"])
    op.create_table(
        "elected_office",
        sa.Column("role_id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("started_on", sa.Date),
        sa.Column("ended_on", sa.Date),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
        sa.Column("holder_id", sa.Uuid),
        sa.Column("term_changes", sa.JSON),
    )
    op.create_index("elected_office_by_member", "elected_office", ["member_id"])
    op.create_table(
        "released_seat",
        sa.Column("enrolment_id", sa.Uuid, primary_key=True),
        sa.Column("member_id", sa.Uuid, nullable=False),
    )
    op.create_index("ix_released_seat_member_id", "released_seat", ["member_id"])
    op.create_table(
        "known_member",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
        sa.Column("is_erased", sa.Boolean, nullable=False, server_default=sa.false()),
    )
    op.create_table(
        "training_member_departure",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("revision", sa.Integer, nullable=False),
        sa.Column("left_on", sa.Date, nullable=False),
        sa.Column("rejoined_after", sa.Date, nullable=False),
    )
