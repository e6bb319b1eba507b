"""Tests that an error is described without its data."""

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError, IntegrityError

from infra.database import Database
from infra.observability.error_text import format_traceback, summary


def test_failed_constraint_is_named_without_its_values(database: Database) -> None:
    table = "CREATE TEMPORARY TABLE people (name text CONSTRAINT is_short CHECK (length(name) < 3))"
    values = {"name": "Provlind"}
    with database.read_only() as session:
        session.execute(text(table))
        with pytest.raises(IntegrityError) as raised:
            session.execute(text("INSERT INTO people VALUES (:name)"), values)
    for description in (summary(raised.value), format_traceback(raised.value)):
        assert "[is_short]" in description
        assert values["name"] not in description


@pytest.mark.parametrize(
    ("statement", "missing"),
    [
        ("SELECT id FROM outbox WHERE outbox.paid_until = :name", "[outbox.paid_until]"),
        ("UPDATE outbox SET paid_until = :name", "[paid_until]"),
        ("INSERT INTO outbox (paid_until) VALUES (:name)", "[paid_until]"),
        ("SELECT id FROM people WHERE name = :name", "[people]"),
    ],
)
def test_missing_table_or_column_is_named_without_values(
    database: Database, statement: str, missing: str
) -> None:
    values = {"name": "ada.provlind"}
    with database.read_only() as session, pytest.raises(DBAPIError) as raised:
        session.execute(text(statement), values)
    for description in (summary(raised.value), format_traceback(raised.value)):
        assert missing in description
        assert values["name"] not in description
