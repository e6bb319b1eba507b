"""Indexes first names again, so that "Berg, Karin" is Karin, and "Annakarin" is "Anna-Karin".

It needs the data key if anybody's details are stored. It merges nobody, and leaves the identifying
indexes alone, because those of erased people cannot be made again.
"""

import hmac
from functools import cache

import sqlalchemy as sa
from alembic import op

from infra.database.migrations.operations import decrypt
from services.membership.member_details.name_words import first_name_of

revision = "first_names_after_commas"
down_revision = "application_requests"

ROWS_PER_UPDATE = 2000


def upgrade() -> None:
    for name in ("member", "prospect", "application", "signature"):
        _index_first_names(name)


def _index_first_names(table_name: str) -> None:
    connection = op.get_bind()
    table = sa.table(
        table_name,
        sa.column("id", sa.Uuid),
        sa.column("personal", sa.LargeBinary),
        sa.column("first_name_index", sa.LargeBinary),
    )
    with_details = sa.select(table).where(table.c.personal != b"")
    batch = with_details.order_by(table.c.id).limit(ROWS_PER_UPDATE)
    update = table.update().where(table.c.id == sa.bindparam("row_id"))
    index_keys = cache(_read_index_keys)
    rows = connection.execute(batch).all()
    while rows:
        changed = []
        for row in rows:
            if first_name := first_name_of(decrypt(row.personal).get("name")):
                index = _index(index_keys(), first_name)
                if index != row.first_name_index:
                    changed.append({"row_id": row.id, "first_name_index": index})
        if changed:
            connection.execute(update, changed)
        rows = connection.execute(batch.where(table.c.id > rows[-1].id)).all()


def _read_index_keys() -> list[bytes]:
    latest = sa.text("SELECT sealed FROM blind_key ORDER BY id DESC LIMIT 1")
    sealed = op.get_bind().scalars(latest).one()
    return [bytes.fromhex(key) for key in decrypt(bytes(sealed))["keys"]]


def _index(keys: list[bytes], first_name: str) -> bytes:
    data = f"first_name:{first_name}".encode()
    for key in keys:
        data = hmac.digest(key, data, "sha256")
    return data
