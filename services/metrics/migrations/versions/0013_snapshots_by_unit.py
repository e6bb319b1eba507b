"""The name of a snapshot is unique within its unit."""

from alembic import op

revision = "0013"
down_revision = "0012"


def upgrade() -> None:
    if op.get_bind().dialect.name == "postgresql":
        op.drop_constraint("snapshot_pkey", "snapshot")
        op.create_primary_key("snapshot_pkey", "snapshot", ["unit", "name"])
        return
    # SQLite copies the table, and the copy has no triggers.
    query = "SELECT sql FROM sqlite_master WHERE type = 'trigger' AND tbl_name = 'snapshot'"
    triggers = op.get_bind().exec_driver_sql(query).scalars().all()
    with op.batch_alter_table("snapshot", naming_convention={"pk": "snapshot_pkey"}) as table:
        table.drop_constraint("snapshot_pkey", type_="primary")
        table.create_primary_key("snapshot_pkey", ["unit", "name"])
    for trigger in triggers:
        op.execute(trigger)
