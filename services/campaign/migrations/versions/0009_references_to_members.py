"""Indexes the columns in which an erasure or an export looks for one member."""

from alembic import op

from infra.database.migrations.operations import where

revision = "references_to_members"
down_revision = "reports_by_arrival"


def upgrade() -> None:
    op.create_index(
        "signup_by_duplicate", "signup", ["merged_from"], **where("merged_from IS NOT NULL")
    )
    op.create_index("host_offer_by_member", "host_offer", ["member_id"])
    op.create_index("calendar_token_by_creator", "calendar_token", ["creator"])
