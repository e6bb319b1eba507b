"""Indexes the topic groups that have a voided report, so that summing topics can skip the rest."""

from alembic import op

from infra.database.migrations.operations import where

revision = "voided_topic_groups"
down_revision = "references_to_members"


def upgrade() -> None:
    is_voided = where("voided_at IS NOT NULL")
    op.create_index(
        "voided_conversation_by_topic_group", "conversation", ["topic_group"], **is_voided
    )
