"""Tests that bulk writes preserve edge-case values on SQLite and PostgreSQL."""

from datetime import UTC, date, datetime
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import JSON, String, select
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column

from infra.database import (
    Database,
    UtcDateTime,
    increment_all,
    insert_all,
    insert_ignore,
    update_all,
    upsert_all,
)


class Base(DeclarativeBase):
    """A separate base class, so the test table stays out of the services' metadata."""


class Kept(Base):
    """A test table with one column of each supported type."""

    __tablename__ = "kept"

    name: Mapped[str] = mapped_column(String(80), primary_key=True)
    number: Mapped[int]
    flag: Mapped[bool]
    share: Mapped[float]
    id: Mapped[UUID]
    day: Mapped[date]
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    sealed: Mapped[bytes]
    words: Mapped[list[str]] = mapped_column(JSON)
    note: Mapped[str | None]
    rows: Mapped[int]  # No bind parameter of an UPDATE may have the name of a column.


ROW: dict[str, Any] = {
    "name": "Åsa \"citat\" \\ 'fnutt' {a,b} NULL \n\t\x01 🙂",
    "number": 2**31 - 1,
    "rows": 3,
    "flag": True,
    "share": 0.1,
    "id": UUID("0190c1a2-0000-7000-8000-000000000001"),
    "day": date(2024, 2, 29),
    "at": datetime(2026, 3, 29, 1, 30, 0, 123456, tzinfo=UTC),
    "sealed": bytes(range(256)),
    "words": ["skola", 'a "b" \\ c', ""],
    "note": None,
}
OTHER = {**ROW, "name": "null", "number": -5, "flag": False, "sealed": b"", "words": []}


@pytest.fixture
def kept(database: Database) -> Database:
    """A database with the test table created."""
    with database.transaction() as session:
        Base.metadata.create_all(session.connection())
    return database


def stored(session: Session) -> list[dict[str, Any]]:
    """Return all rows of the test table, sorted by name."""
    table = Kept.__table__
    return [dict(row._mapping) for row in session.execute(select(table).order_by(table.c.name))]


def test_insert_ignore_returns_only_keys_of_new_rows(kept: Database) -> None:
    with kept.transaction() as session:
        assert insert_ignore(session, Kept, [OTHER], returning="name") == {"null"}
        assert insert_ignore(session, Kept, [ROW, {**OTHER, "number": 1}], returning="name") == {
            ROW["name"]
        }
    with kept.read_only() as session:
        assert {row["name"]: row for row in stored(session)} == {ROW["name"]: ROW, "null": OTHER}


def test_insert_all_stores_rows_unchanged(kept: Database) -> None:
    with kept.transaction() as session:
        insert_all(session, Kept, [ROW, OTHER])
        insert_all(session, Kept, [])
    with kept.read_only() as session:
        assert {row["name"]: row for row in stored(session)} == {ROW["name"]: ROW, "null": OTHER}


def test_existing_row_can_be_incremented_or_overwritten(kept: Database) -> None:
    changed = {**OTHER, "sealed": b"\\x00", "note": "\\n", "words": ["ny"]}
    with kept.transaction() as session:
        increment_all(session, Kept, [OTHER], "number")
        increment_all(session, Kept, [{**ROW, "name": "null", "number": 7}], "number")
        assert stored(session) == [{**OTHER, "number": 2}]
        upsert_all(session, Kept, [changed], overwrite=["number", "sealed", "note", "words"])
        assert stored(session) == [changed]


def test_update_all_changes_only_existing_rows(kept: Database) -> None:
    with kept.transaction() as session:
        insert_all(session, Kept, [OTHER])
        update_all(session, Kept, [ROW, {**ROW, "name": "null"}], "at", "sealed", "note")
        updated = {name: ROW[name] for name in ("at", "sealed", "note")}
        assert stored(session) == [{**OTHER, **updated}]
