"""Links name the session that created them, and only a claim names the member of an account."""

import sqlalchemy as sa
from alembic import op

revision = "0005"
down_revision = "0004"


def upgrade() -> None:
    op.add_column("link", sa.Column("creator_session_id", sa.Uuid))
    op.create_index("link_by_creator_session", "link", ["creator_session_id"])
    op.drop_table("party_account")
    op.drop_column("sign_in", "officer_id")
