"""Adds the blind indexes that tell apart relatives who share contact details.

It needs the data key if there is a member or a prospect, because the names are encrypted. Whether
somebody who is already erased had a personal number is unknown, so their name keeps refusing.
"""

import hmac

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import decrypt
from services.membership.member_details.name_words import first_name_of

revision = "first_names"
down_revision = "undone_departures"

ROWS_PER_UPDATE = 2000


def upgrade() -> None:
    op.add_column(
        "erased_index",
        sa.Column("had_personal_number", sa.Boolean, nullable=False, server_default=sa.false()),
    )
    for name in ("member", "prospect"):
        op.add_column(name, sa.Column("first_name_index", sa.LargeBinary))
        _index_first_names(name)


def _index_first_names(table_name: str) -> None:
    connection = op.get_bind()
    table = sa.table(
        table_name,
        sa.column("id", sa.Uuid),
        sa.column("personal", sa.LargeBinary),
        sa.column("first_name_index", sa.LargeBinary),
    )
    with_details = sa.select(table.c.id, table.c.personal).where(table.c.personal != b"")
    batch = with_details.order_by(table.c.id).limit(ROWS_PER_UPDATE)
    update = table.update().where(table.c.id == sa.bindparam("row_id"))
    rows = connection.execute(batch).all()
    keys = _read_index_keys() if rows else []
    while rows:
        values = [
            {"row_id": row.id, "first_name_index": _index(keys, decrypt(row.personal).get("name"))}
            for row in rows
        ]
        connection.execute(update, values)
        rows = connection.execute(batch.where(table.c.id > rows[-1].id)).all()


def _read_index_keys() -> list[bytes]:
    latest = sa.text("SELECT sealed FROM blind_key ORDER BY id DESC LIMIT 1")
    sealed = op.get_bind().scalars(latest).one()
    return [bytes.fromhex(key) for key in decrypt(bytes(sealed))["keys"]]


def _index(keys: list[bytes], name: str | None) -> bytes | None:
    first_name = first_name_of(name)
    if not first_name:
        return None
    data = f"first_name:{first_name}".encode()
    for key in keys:
        data = hmac.digest(key, data, "sha256")
    return data
