"""Brings training's data from format 1 to format 2, and leaves format 2 as it is."""

from infra.database.migrations.operations import has_column, rename_column

revision = "from_format_1"
down_revision = "initial"


def upgrade() -> None:
    if has_column("course", "partners"):
        rename_column("course", "partners", "partner_names")
