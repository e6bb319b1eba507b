"""Each request from the public form has its own wish. Names are found by the start of a word."""

import sqlalchemy as sa
from alembic import op

revision = "0027"
down_revision = "0026"


def upgrade() -> None:
    op.drop_table("interest_key")
    op.create_table(
        "interest_key",
        sa.Column("digest", sa.LargeBinary, primary_key=True),
        sa.Column("prospect_id", sa.Uuid, nullable=False, index=True),
        sa.Column("person_mark", sa.LargeBinary, nullable=False, index=True),
        sa.Column("sent_at", sa.DateTime(timezone=True), nullable=False, index=True),
        sa.Column("wish", sa.String(10), nullable=False),
        sa.Column("conversation_id", sa.Uuid),
        sa.Column("activity_id", sa.Uuid),
        sa.Column("signup_id", sa.Uuid),
    )
    op.add_column(
        "prospect", sa.Column("confirmed", sa.Boolean, nullable=False, server_default=sa.false())
    )
    op.create_table(
        "prospect_name_word",
        sa.Column("mark", sa.LargeBinary, primary_key=True),
        sa.Column("prospect_id", sa.Uuid, primary_key=True, index=True),
    )
    # The job that indexes members' names fills it again.
    op.execute("DELETE FROM member_name_word")
