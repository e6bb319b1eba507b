"""The schema of campaign. Until 1.0, edit this migration instead of adding one."""

import tomllib
from datetime import UTC, datetime
from pathlib import Path

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import (
    BIG_KEY,
    INSTANT,
    draft_revision,
    where,
)

revision = draft_revision(__file__)
down_revision = None

KINDS = {
    "theme_meeting": "Öppet temamöte",
    "campaign_week": "Kampanjvecka",
    "campaign_day": "Kampanjdag",
    "door_knocking": "Dörrknackning",
    "argument_training": "Argumentationsträning",
    "social": "Social aktivitet",
    "language_evening": "Språkkväll",
    "maths_help": "Mattehjälp",
    "dance_evening": "Danskväll",
    "seminar": "Seminarium",
    "lecture": "Föreläsning",
    "study_circle": "Studiecirkel",
    "international_exchange": "Internationellt utbyte",
    "union_meeting": "Fackligt möte",
    "workplace_meeting": "Arbetsplatsmöte",
    "petition": "Namninsamling",
    "decision_meeting": "Beslutsmöte",
    "conference": "Verksamhetskonferens",
}
TOPICS = (
    "a-kassa", "antirasism", "arbete", "arbetslöshet", "arbetsmiljö", "barn", "bostad", "brott",
    "demokrati", "ekonomi", "el", "energi", "eu", "facket", "familj", "folkbildning", "fred",
    "fritid", "funktionsrätt", "förskola", "försvar", "hbtq", "hyra", "hälsa", "idrott",
    "integration", "internationellt", "jobb", "jämlikhet", "jämställdhet", "kampanj", "klimat",
    "kollektivtrafik", "kultur", "landsbygd", "löner", "matpriser", "migration", "miljö",
    "mänskliga rättigheter", "näringsliv", "omsorg", "pension", "psykisk hälsa", "rasism",
    "rättspolitik", "skatt", "skatter", "skola", "socialpolitik", "stadsutveckling", "studier",
    "tandvård", "trafik", "trygghet", "unga", "utbildning", "välfärd", "vård", "äldre",
)  # fmt: skip
GUIDES = Path(__file__).parents[2] / "guides" / "data" / "guides.toml"


def upgrade() -> None:
    now = datetime.now(UTC)
    op.create_table(
        "activity",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("kind", sa.String(40), nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("mode", sa.String(20), nullable=False),
        sa.Column("link", sa.String(500)),
        sa.Column("open", sa.Boolean, nullable=False),
        sa.Column("closed_reason", sa.String(200)),
        sa.Column("starts_at", INSTANT, nullable=False),
        sa.Column("ends_at", INSTANT, nullable=False),
        sa.Column("held_on", sa.Date, nullable=False),
        sa.Column("limit", sa.Integer),
        sa.Column("entry_id", sa.Uuid),
        sa.Column("leader_group", sa.String(20)),
        sa.Column("partners", sa.JSON, nullable=False),
        sa.Column("other_partners", sa.JSON, nullable=False),
        sa.Column("areas", sa.JSON, nullable=False),
        sa.Column("status", sa.String(20), nullable=False),
        sa.Column("cancel_reason", sa.String(20)),
        sa.Column("members", sa.Integer, nullable=False),
        sa.Column("guests", sa.Integer, nullable=False),
        sa.Column("grade", sa.Integer),
        sa.Column("worked", sa.String(1000)),
        sa.Column("improve", sa.String(1000)),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("place", sa.String(200)),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("description", sa.Text),
        sa.Column("signatures", sa.Integer),
        sa.Column("campaign_id", sa.Uuid),
        sa.Index("activity_by_day", "held_on", "id"),
        sa.Index("activity_by_entry", "entry_id"),
        sa.Index("activity_by_kind", "kind", "held_on", "id"),
        sa.Index("activity_by_start", "unit", "starts_at", "id"),
        sa.Index("activity_by_unit", "unit", "held_on", "id"),
    )
    activity_kind = op.create_table(
        "activity_kind",
        sa.Column("word", sa.String(40), primary_key=True),
        sa.Column("label", sa.String(100), nullable=False),
    )
    op.bulk_insert(activity_kind, [{"word": word, "label": label} for word, label in KINDS.items()])
    op.create_table(
        "area",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("name", sa.String(200), nullable=False),
        sa.Column("polygon", sa.JSON, nullable=False),
        sa.Column("west", sa.Double, nullable=False),
        sa.Column("south", sa.Double, nullable=False),
        sa.Column("east", sa.Double, nullable=False),
        sa.Column("north", sa.Double, nullable=False),
        sa.Column("households", sa.Integer, nullable=False),
        sa.Column("exclusive", sa.Boolean, nullable=False),
        sa.Column("round", sa.Integer, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("campaign_id", sa.Uuid),
        sa.Column("entrances", sa.JSON, nullable=False, server_default="[]"),
        sa.Column("mode", sa.String(10), nullable=False, server_default="tally"),
        sa.Index("area_by_age", "created_at", "id"),
        sa.Index("area_by_unit", "unit", "created_at", "id"),
    )
    op.create_table(
        "area_assignment",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("area_id", sa.Uuid, sa.ForeignKey("area.id"), nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("assignee", sa.String(64), nullable=False),
        sa.Column("mode", sa.String(10), nullable=False),
        sa.Column("round", sa.Integer, nullable=False),
        sa.Column("assigned_at", INSTANT, nullable=False),
        sa.Column("until", INSTANT, nullable=False),
        sa.Column("remind_at", INSTANT),
        sa.Column("ended_at", INSTANT),
        sa.Column("end_reason", sa.String(10)),
        sa.Column("release_reason", sa.String(20)),
        sa.Column("activity_id", sa.Uuid),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("campaign_id", sa.Uuid),
        sa.Index("area_assignment_by_area", "area_id", "assigned_at"),
        sa.Index("area_assignment_by_assignee", "assignee"),
        sa.Index("area_assignment_by_end", "until", **where("ended_at IS NULL")),
        sa.Index("area_assignment_by_reminder", "remind_at", **where("ended_at IS NULL")),
        sa.Index("area_assignment_open", "area_id", unique=True, **where("ended_at IS NULL")),
    )
    op.create_table(
        "area_round",
        sa.Column("area_id", sa.Uuid, sa.ForeignKey("area.id"), primary_key=True),
        sa.Column("round", sa.Integer, primary_key=True),
        sa.Column("doors", sa.Integer, nullable=False),
        sa.Column("reached", sa.Integer, nullable=False),
        sa.Column("conversations", sa.Integer, nullable=False),
        sa.Column("outcomes_deleted", sa.Boolean, nullable=False, server_default=sa.false()),
    )
    op.create_table(
        "attendance",
        sa.Column("activity_id", sa.Uuid, sa.ForeignKey("activity.id"), primary_key=True),
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Index("attendance_by_member", "member_id"),
    )
    op.create_table(
        "calendar_key",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("made_at", INSTANT, nullable=False),
        sa.Column("revoked_at", INSTANT),
        sa.Column("sender", sa.LargeBinary),
        sa.Index("calendar_key_by_digest", "digest", unique=True),
        sa.Index("calendar_key_by_time", "made_at", "id"),
        sa.Index("calendar_key_by_unit", "unit", "made_at", "id"),
    )
    op.create_table(
        "campaign",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("name", sa.String(200), nullable=False),
        sa.Column("method", sa.String(20), nullable=False),
        sa.Column("starts_on", sa.Date, nullable=False),
        sa.Column("ends_on", sa.Date),
        sa.Column("topics", sa.JSON, nullable=False),
        sa.Column("ended_on", sa.Date),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("text", sa.String(2000)),
        sa.Index("campaign_by_start", "starts_on", "id"),
        sa.Index("campaign_by_unit", "unit", "starts_on", "id"),
    )
    op.create_table(
        "campaign_goal",
        sa.Column("campaign_id", sa.Uuid, sa.ForeignKey("campaign.id"), primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("target", sa.Integer, nullable=False),
        sa.Column("set_at", INSTANT, nullable=False),
    )
    op.create_table(
        "conference_attendance",
        sa.Column("activity_id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
    )
    op.create_table(
        "conference_year",
        sa.Column("year", sa.Integer, primary_key=True, autoincrement=False),
        sa.Column("activity_id", sa.Uuid, nullable=False),
        sa.Index("conference_year_by_activity", "activity_id", unique=True),
    )
    op.create_table(
        "consultation",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("question", sa.String(500), nullable=False),
        sa.Column("options", sa.JSON, nullable=False),
        sa.Column("units", sa.JSON, nullable=False),
        sa.Column("opens_at", INSTANT, nullable=False),
        sa.Column("closes_at", INSTANT, nullable=False),
        sa.Column("opened_at", INSTANT),
        sa.Column("closed_at", INSTANT),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("results", sa.JSON),
        sa.Column("withdrawal_reason", sa.String(200)),
        sa.Index("consultation_by_time", "opens_at", "id"),
        sa.Index("consultation_to_close", "closed_at", "closes_at"),
        sa.Index("consultation_to_open", "opened_at", "opens_at"),
    )
    op.create_table(
        "consultation_answer",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("consultation_id", sa.Uuid, sa.ForeignKey("consultation.id"), nullable=False),
        sa.Column("member_id", sa.Uuid),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("option", sa.Integer, nullable=False),
        sa.Column("answered_at", INSTANT, nullable=False),
        sa.Index("answer_by_member", "member_id", "consultation_id", unique=True),
        sa.Index("answer_by_unit", "consultation_id", "unit", "option"),
    )
    op.create_table(
        "consultation_unit",
        sa.Column("consultation_id", sa.Uuid, sa.ForeignKey("consultation.id"), primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
    )
    op.create_table(
        "conversation",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("arena", sa.String(20), nullable=False),
        sa.Column("held_on", sa.Date, nullable=False),
        sa.Column("count", sa.Integer, nullable=False),
        sa.Column("campaign_id", sa.Uuid),
        sa.Column("topics", sa.JSON, nullable=False),
        sa.Column("logged_by", sa.String(64)),
        sa.Column("workplace", sa.String(200)),
        sa.Column("logged_at", INSTANT, nullable=False),
        sa.Column("voided_at", INSTANT),
        sa.Column("void_reason", sa.String(20)),
        sa.Column("corrects", sa.Uuid),
        sa.Column("logger_changed", sa.Boolean),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("area_id", sa.Uuid),
        sa.Column("round", sa.Integer),
        sa.Column("door_report_id", sa.Uuid),
        sa.Column("topic_group", sa.Uuid),
        sa.Index(
            "conversation_at_workplace",
            "unit",
            "held_on",
            "workplace",
            "count",
            "voided_at",
            **where("workplace IS NOT NULL AND voided_at IS NULL"),
        ),
        sa.Index(
            "conversation_by_campaign",
            "campaign_id",
            "unit",
            "held_on",
            **where("campaign_id IS NOT NULL AND voided_at IS NULL"),
        ),
        sa.Index("conversation_by_day", "held_on", "id"),
        sa.Index(
            "conversation_by_door_report", "door_report_id", **where("door_report_id IS NOT NULL")
        ),
        sa.Index("conversation_by_logger", "logged_by", **where("logged_by IS NOT NULL")),
        sa.Index("conversation_by_topic_group", "topic_group", **where("topic_group IS NOT NULL")),
        sa.Index("conversation_by_unit", "unit", "held_on", "id"),
        sa.Index(
            "conversation_by_volunteer", "logged_by", "held_on", **where("logged_by IS NOT NULL")
        ),
        sa.Index(
            "conversation_of_campaign_at_workplace",
            "campaign_id",
            "unit",
            "workplace",
            "voided_at",
            **where("workplace IS NOT NULL AND voided_at IS NULL"),
        ),
    )
    op.create_table(
        "former_member",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("into_id", sa.Uuid),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
        sa.Index("former_member_by_other", "into_id"),
    )
    op.create_table(
        "group_topic",
        sa.Column("topic_group", sa.Uuid, primary_key=True),
        sa.Column("topic", sa.String(50), primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("month", sa.Date, nullable=False),
        sa.Column("logged_on", sa.Date, nullable=False),
        sa.Column("conversations", sa.Integer, nullable=False),
        sa.Index("group_topic_by_unit", "unit", "month"),
    )
    guide = op.create_table(
        "guide",
        sa.Column("word", sa.String(40), primary_key=True),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("text", sa.Text, nullable=False),
        sa.Column("title_en", sa.String(200), nullable=False),
        sa.Column("text_en", sa.Text, nullable=False),
        sa.Column("changed_at", INSTANT, nullable=False),
    )
    op.bulk_insert(guide, [{**row, "changed_at": now} for row in _guides()])
    op.create_table(
        "household",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("area_id", sa.Uuid, sa.ForeignKey("area.id"), nullable=False),
        sa.Column("reference", sa.String(64), nullable=False),
        sa.Column("ordinal", sa.Integer, nullable=False),
        sa.Column("round", sa.Integer, nullable=False),
        sa.Column("outcome", sa.String(20)),
        sa.Column("visited_at", INSTANT),
        sa.Index("household_by_round", "area_id", "round", "ordinal"),
        sa.Index("household_in_order", "area_id", "ordinal", unique=True),
    )
    op.create_table(
        "late_report",
        sa.Column("id", BIG_KEY, primary_key=True),
        sa.Column("week", sa.Date, nullable=False),
        sa.Index("late_report_by_week", "week"),
    )
    op.create_table(
        "member_departure",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("revision", sa.Integer, nullable=False),
        sa.Column("left_on", sa.Date, nullable=False),
        sa.Column("rejoined_after", sa.Date, nullable=False),
    )
    op.create_table(
        "member_unit",
        sa.Column("member_id", sa.Uuid, primary_key=True),
        sa.Column("event_id", sa.Uuid, primary_key=True),
        sa.Column("since", sa.Date, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("revision", sa.Integer, nullable=False, server_default="0"),
    )
    op.create_table(
        "participation",
        sa.Column("campaign_id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("volunteer", sa.String(64), primary_key=True),
        sa.Column("conversations", sa.Integer, nullable=False),
        sa.Index("participation_by_volunteer", "volunteer"),
    )
    op.create_table(
        "policy_input",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("topic", sa.String(50), nullable=False),
        sa.Column("text", sa.Text, nullable=False),
        sa.Column("origin", sa.String(20), nullable=False),
        sa.Column("received_at", INSTANT, nullable=False),
        sa.Column("taken_up_at", INSTANT),
        sa.Column("answer", sa.Text),
        sa.Column("answered_on", sa.Date),
        sa.Column("sender", sa.LargeBinary),
        sa.Index("policy_input_by_time", "received_at", "id"),
        sa.Index("policy_input_by_topic", "topic", "received_at", "id"),
        sa.Index("policy_input_by_unit", "unit", "received_at", "id"),
    )
    op.create_table(
        "prospect_attendance",
        sa.Column("activity_id", sa.Uuid, sa.ForeignKey("activity.id"), primary_key=True),
        sa.Column("prospect_id", sa.Uuid, primary_key=True),
        sa.Index("attendance_by_prospect", "prospect_id"),
    )
    op.create_table(
        "signup",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("activity_id", sa.Uuid, sa.ForeignKey("activity.id"), nullable=False),
        sa.Column("number", sa.Integer, nullable=False),
        sa.Column("member_id", sa.Uuid),
        sa.Column("prospect_id", sa.Uuid),
        sa.Column("remote", sa.Boolean, nullable=False),
        sa.Column("status", sa.String(20), nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("public", sa.Boolean, nullable=False, server_default=sa.false()),
        sa.Column("cancelled_by_leave", sa.Boolean, nullable=False, server_default=sa.false()),
        sa.Index("signup_by_member", "member_id"),
        sa.Index("signup_by_number", "activity_id", "number", "id"),
        sa.Index("signup_by_prospect", "prospect_id"),
    )
    op.create_table(
        "tally",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("area_id", sa.Uuid, sa.ForeignKey("area.id"), nullable=False),
        sa.Column("assignment_id", sa.Uuid, sa.ForeignKey("area_assignment.id"), nullable=False),
        sa.Column("round", sa.Integer, nullable=False),
        sa.Column("on", sa.Date, nullable=False),
        sa.Column("no_answer", sa.Integer, nullable=False),
        sa.Column("declined", sa.Integer, nullable=False),
        sa.Column("return_later", sa.Integer, nullable=False),
        sa.Column("conversation", sa.Integer, nullable=False),
        sa.Column("logged_at", INSTANT, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("voided_at", INSTANT),
        sa.Index("tally_by_assignment", "assignment_id"),
    )
    op.create_table(
        "template",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("kind", sa.String(40)),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("shared_at", INSTANT),
        sa.Column("sender", sa.LargeBinary),
        sa.Index("template_by_kind", "kind", "created_at", "id"),
        sa.Index("template_by_time", "created_at", "id"),
        sa.Index("template_by_unit", "unit", "created_at", "id"),
    )
    op.create_table(
        "template_review",
        sa.Column("template_id", sa.Uuid, sa.ForeignKey("template.id"), primary_key=True),
        sa.Column("version", sa.Integer, primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("grade", sa.Integer, nullable=False),
        sa.Column("text", sa.String(2000)),
        sa.Column("tried_on", sa.Date, nullable=False),
        sa.Column("reviewed_at", INSTANT, nullable=False),
    )
    op.create_table(
        "template_version",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("template_id", sa.Uuid, sa.ForeignKey("template.id"), nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("material", sa.Text),
        sa.Column("links", sa.JSON, nullable=False),
        sa.Column("has_material", sa.Boolean, nullable=False),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Index("template_version_by_number", "template_id", "version", unique=True),
    )
    topic = op.create_table(
        "topic",
        sa.Column("word", sa.String(50), primary_key=True),
        sa.Column("added_at", INSTANT, nullable=False),
    )
    op.bulk_insert(topic, [{"word": word, "added_at": now} for word in TOPICS])
    op.create_table(
        "visit",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("household_id", sa.Uuid, sa.ForeignKey("household.id"), nullable=False),
        sa.Column("assignment_id", sa.Uuid, sa.ForeignKey("area_assignment.id"), nullable=False),
        sa.Column("round", sa.Integer, nullable=False),
        sa.Column("visited_at", INSTANT, nullable=False),
        sa.Column("outcome", sa.String(20), nullable=False),
        sa.Column("logged_at", INSTANT, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Column("voided_at", INSTANT),
        sa.Index("visit_by_assignment", "assignment_id"),
        sa.Index("visit_by_household", "household_id"),
    )
    op.create_table(
        "volunteer_count",
        sa.Column("week", sa.Date, primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("volunteers", sa.Integer, nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
    )
    volunteer_week = op.create_table(
        "volunteer_week",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("next", sa.Date),
    )
    op.bulk_insert(volunteer_week, [{"id": 1}])
    op.create_table(
        "wheel",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("starts_on", sa.Date, nullable=False),
        sa.Column("ends_on", sa.Date, nullable=False),
        sa.Column("phases", sa.JSON, nullable=False),
        sa.Column("conference_id", sa.Uuid),
        sa.Column("previous_id", sa.Uuid),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("published_at", INSTANT),
        sa.Column("digest", sa.LargeBinary, nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.Index("wheel_by_day", "starts_on", "id"),
        sa.Index("wheel_by_unit", "unit", "starts_on", "id"),
    )
    op.create_table(
        "wheel_entry",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("wheel_id", sa.Uuid, sa.ForeignKey("wheel.id"), nullable=False),
        sa.Column("template_id", sa.Uuid, sa.ForeignKey("template.id"), nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("title", sa.String(200), nullable=False),
        sa.Column("phase", sa.String(80)),
        sa.Column("from_on", sa.Date, nullable=False),
        sa.Column("to_on", sa.Date, nullable=False),
        sa.Column("units", sa.JSON, nullable=False),
        sa.Column("unit_kind", sa.String(20)),
        sa.Column("created_at", INSTANT, nullable=False),
        sa.Column("withdrawn_at", INSTANT),
        sa.Column("sender", sa.LargeBinary),
        sa.Index("wheel_entry_by_window", "wheel_id", "from_on", "id"),
    )
    op.create_table(
        "wheel_adaptation",
        sa.Column("entry_id", sa.Uuid, sa.ForeignKey("wheel_entry.id"), primary_key=True),
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("title", sa.String(200)),
        sa.Column("material", sa.Text),
        sa.Column("links", sa.JSON),
        sa.Column("from_on", sa.Date),
        sa.Column("to_on", sa.Date),
        sa.Column("dropped", sa.Boolean, nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
        sa.Column("changed_at", INSTANT, nullable=False),
    )
    op.create_table(
        "workplace",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("name", sa.String(200), nullable=False),
        sa.Column("sender", sa.LargeBinary),
        sa.UniqueConstraint("name"),
        sa.Index("workplace_by_unit", "unit", "name"),
    )
    op.create_table(
        "year_count",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("year", sa.Integer, primary_key=True),
        sa.Column("volunteers", sa.Integer, nullable=False),
        sa.Column("workplaces", sa.Integer, nullable=False),
        sa.Column("version", sa.Integer, nullable=False),
    )


def _guides() -> list[dict[str, str]]:
    guides = tomllib.loads(GUIDES.read_text(encoding="utf-8"))
    return [
        {"word": word, **{name: text.strip() for name, text in texts.items()}}
        for word, texts in guides.items()
    ]
