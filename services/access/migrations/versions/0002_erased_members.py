"""Remember the ids of erased members, so that a late event cannot store their data again."""

import sqlalchemy as sa
from alembic import op

revision = "v1_0_erased_members"
down_revision = "v1_0"


def upgrade() -> None:
    op.create_table("erased_member", sa.Column("member_id", sa.Uuid, primary_key=True))
