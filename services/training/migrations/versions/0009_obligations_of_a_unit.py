"""An index of a unit's obligations by deadline, for all statuses."""

from alembic import op

revision = "0009"
down_revision = "0008"


def upgrade() -> None:
    """Let one index give a list of any status in order, and still hold what sums are made of.

    The one before began with the status: a list of all of them was sorted, or looked for among
    everybody's.
    """
    # Dropped first: that takes the strongest lock. Who reads and then writes would otherwise wait
    # for the weaker one of the new index, while this waits for the reader.
    op.drop_index("obligation_by_unit", "obligation")
    op.create_index(
        "obligation_of_unit",
        "obligation",
        ["unit", "due_order", "id"],
        postgresql_include=["status"],
    )
