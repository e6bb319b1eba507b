"""Brings metrics' data from format 1 to format 2, and leaves format 2 as it is."""

import sqlalchemy as sa
from alembic import op

revision = "from_format_1"
down_revision = "initial"


def upgrade() -> None:
    if not sa.inspect(op.get_bind()).has_table("board_version"):
        return
    # A renamed table would keep its constraints' old names on PostgreSQL.
    op.create_table(
        "scoreboard_version",
        sa.Column("unit", sa.String(64), primary_key=True),
        sa.Column("version", sa.BigInteger, nullable=False),
    )
    op.execute("INSERT INTO scoreboard_version SELECT unit, version FROM board_version")
    op.drop_table("board_version")

    # A share's numerator, such as `welcome_call.on_time`, is `welcome_call.met` in format 2.
    for name in ("day_counter", "year_counter"):
        counters = sa.table(name, sa.column("measure", sa.String))
        numerators = counters.update().where(
            counters.c.measure.endswith(".on_time", autoescape=True)
        )
        op.execute(
            numerators.values(measure=sa.func.replace(counters.c.measure, ".on_time", ".met"))
        )
