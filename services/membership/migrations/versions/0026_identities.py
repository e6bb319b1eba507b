"""Units register the same person without learning of each other, and erasure keeps indexes."""

import sqlalchemy as sa
from alembic import op

revision = "0026"
down_revision = "0025"
# The release finds duplicates through the unique indexes. Without them, it goes on working, and
# its duplicates appear in the list.
survived_by = "v0.2.0"

IDENTIFYING = ("personal_number_mark", "member_number_mark", "name_email_mark", "name_phone_mark")


def upgrade() -> None:
    for name in IDENTIFYING:
        has_value = sa.text(f"{name} IS NOT NULL")
        op.drop_index(f"member_by_{name}", "member")
        op.create_index(
            f"member_by_{name}",
            "member",
            [name],
            postgresql_where=has_value,
            sqlite_where=has_value,
        )
    op.add_column("member", sa.Column("identified_by", sa.String(64)))
    op.create_table(
        "erased_index",
        sa.Column("id", sa.Uuid, primary_key=True),
        sa.Column("mark", sa.LargeBinary, nullable=False),
        sa.Column("new_from", sa.Date, nullable=False),
        sa.Column("unit", sa.String(64), nullable=False),
        sa.Column("protected", sa.Boolean, nullable=False),
        sa.Column("identified_by", sa.String(64)),
    )
    op.create_index("erased_index_by_mark", "erased_index", ["mark"])
