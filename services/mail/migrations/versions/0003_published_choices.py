"""Note which version of a choice about mailings is published, so that a job finds the others."""

import sqlalchemy as sa
from alembic import op

revision = "v1_0_published_choices"
down_revision = "v1_0_erased_members"


def upgrade() -> None:
    op.add_column("choice", sa.Column("published_version", sa.Integer))
