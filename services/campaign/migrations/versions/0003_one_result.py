"""Store what decides who may answer, and keep only the result of the unit that asked."""

import sqlalchemy as sa
from alembic import op

from infra.database import Instant

revision = "v1_0_one_result"
down_revision = "v1_0_erased_members"


def upgrade() -> None:
    op.add_column("member_unit", sa.Column("recorded_at", Instant))
    op.add_column("consultation", sa.Column("units_at_opening", sa.JSON))
    table = sa.table(
        "consultation", sa.column("id"), sa.column("unit"), sa.column("results", sa.JSON)
    )
    connection = op.get_bind()
    for key, unit, results in connection.execute(table.select()).all():
        if results:
            own = {unit: results[unit]} if unit in results else {}
            connection.execute(table.update().filter_by(id=key).values(results=own))
