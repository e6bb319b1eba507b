"""Tests that a bulk update publishes one ordinary event per changed row."""

from dataclasses import dataclass
from datetime import date, datetime
from uuid import UUID

import orjson
from sqlalchemy import Table, select, update

from infra.context import Context, working_on
from infra.database import Database
from infra.events.outbox import APPENDED, OutboxRow, encode
from infra.organisation.units import Unit
from services.training.obligations import overdue
from tests.infra import conftest
from tests.infra.samples import SampleFact

OPENED = date(2015, 1, 1)

database = conftest.database


@dataclass(frozen=True)
class UnitMoved(SampleFact, subject="unit/{code}"):
    """A sample event. `percent` carries a literal % sign, to test escaping."""

    code: str
    version: int
    valid_from: date
    percent: str
    note: str | None = None


def renew(database: Database, version: int) -> tuple[int, bool]:
    """Raise every unit with a lower version to the given version, in one bulk update.

    Returns (number of updated rows, whether events were added to the outbox).
    """
    table = Unit.__table__
    assert isinstance(table, Table)
    change = update(table).where(table.c.version < version).values(version=version)
    returned = change.returning(table.c.code, table.c.version, table.c.valid_from)
    with database.transaction() as session:
        count = overdue.update_with_events(session, returned, UnitMoved, percent="100 %s")
        return count, bool(session.info.get(APPENDED))


def outbox_events(database: Database) -> list[tuple[str, datetime, str, UUID]]:
    """Return the events in the outbox."""
    with database.read_only() as session:
        rows = session.scalars(select(OutboxRow).order_by(OutboxRow.body)).all()
        return [(row.name, row.time, row.body, row.event_id) for row in rows]


def fill(database: Database) -> None:
    """Insert two units."""
    with database.transaction() as session:
        for code in ("1280", "skane"):
            about = {"name": code, "kind": "branch", "parent": None, "population": None}
            session.add(Unit(code=code, open=True, version=1, valid_from=OPENED, **about))


def test_bulk_update_publishes_one_event_per_row(database: Database) -> None:
    fill(database)

    assert renew(database, 7) == (2, True)
    events = outbox_events(database)
    codes = [orjson.loads(body)["data"]["code"] for _, _, body, _ in events]
    assert sorted(codes) == ["1280", "skane"]
    assert len({event_id for *_, event_id in events}) == 2
    for code, (name, time, body, event_id) in zip(codes, events, strict=True):
        assert name == "unit_moved"
        assert body == encode(UnitMoved(code, 7, OPENED, "100 %s"), event_id, time)


def test_events_carry_current_correlation_and_causation_ids(database: Database) -> None:
    fill(database)
    with working_on(Context("the-request", "the-cause")):
        renew(database, 7)

    bodies = [orjson.loads(body) for _, _, body, _ in outbox_events(database)]
    assert {(b["correlationid"], b["causationid"]) for b in bodies} == {
        ("the-request", "the-cause")
    }


def test_update_matching_no_rows_publishes_nothing(database: Database) -> None:
    fill(database)

    assert renew(database, 1) == (0, False)
    assert outbox_events(database) == []
