"""Delete the rows that events stored about members who had already been erased."""

import sqlalchemy as sa
from alembic import op

revision = "v1_0_erased_members"
down_revision = "v1_0"


def upgrade() -> None:
    # A late merge could replace the mark of an erasure, so erased members' duplicates count too.
    is_erased = sa.text(
        "member_id IN (WITH RECURSIVE erased AS ("
        "SELECT member_id FROM former_member WHERE into_id IS NULL UNION "
        "SELECT f.member_id FROM former_member f JOIN erased ON f.into_id = erased.member_id"
        ") SELECT member_id FROM erased)"
    )
    for name in ("member_unit", "member_confirmation", "member_departure", "imposed_address"):
        op.execute(sa.table(name).delete().where(is_erased))
