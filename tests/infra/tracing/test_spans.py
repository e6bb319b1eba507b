"""Tests what the spans of SQL statements and events hold, and when there are none."""

import json
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from sqlalchemy import text
from sqlalchemy.exc import OperationalError

from infra import tracing
from infra.database import Database
from infra.events import outbox, spans
from infra.events.event import DomainEvent, Event, decode
from infra.events.feed_table import Entry
from infra.localisation import clock
from infra.security.context import Context, use_context
from infra.tracing import sql_spans
from tests.infra.samples import ThingHappened, ThingUntold

REQUEST_ID = "0af7651916cd4711"


@pytest.fixture
def exporter() -> Iterator[InMemorySpanExporter]:
    exporter = InMemorySpanExporter()
    tracing.begin(["sample"], SimpleSpanProcessor(exporter))
    with use_context(Context(service="sample")):
        yield exporter
    tracing.end()


@pytest.fixture
def database(exporter: InMemorySpanExporter, tmp_path: Path) -> Iterator[Database]:
    with closing(Database(f"sqlite:///{tmp_path}/sample.db", "sample")) as database:
        yield database


@contextmanager
def traced_request() -> Iterator[None]:
    span = tracing.start("sample", "request", "SERVER", None)
    tracing.describe(span, REQUEST_ID)
    with tracing.finishing(span), use_context(Context(service="sample", span=span)):
        yield


def select(database: Database, what: str = "1") -> None:
    with database.transaction() as session:
        session.execute(text(f"SELECT {what}"))


def names(exporter: InMemorySpanExporter) -> list[str]:
    return [span.name for span in exporter.get_finished_spans()]


def entry_of(event: DomainEvent) -> Entry:
    event_id = uuid4()
    body = outbox.encode(event, event_id, clock.now(), Context(REQUEST_ID))
    return Entry(1, event_id, event.routing_key(), body.encode(), "")


def received(event: DomainEvent) -> Event[Any]:
    envelope = json.loads(entry_of(event).body) | {"position": 1, "epoch": str(uuid4())}
    return decode(json.dumps(envelope).encode(), lambda _type, data: data)


@pytest.mark.parametrize(
    ("statement", "summary"),
    [
        ("SELECT a.id \nFROM a JOIN b ON b.id = a.id FOR UPDATE SKIP LOCKED", "SELECT a b"),
        ("UPDATE member SET union_name=%(name)s", "UPDATE member"),
        (
            "INSERT INTO note VALUES ('a gift FROM anna') ON CONFLICT DO UPDATE SET x=1",
            "INSERT note",
        ),
        ("INSERT INTO outbox (id) SELECT id FROM json_to_recordset(%(rows)s)", "INSERT outbox"),
        ("SELECT pg_advisory_xact_lock(%(key)s)", "SELECT pg_advisory_xact_lock"),
    ],
)
def test_statement_is_named_by_its_verb_and_tables(statement: str, summary: str) -> None:
    assert sql_spans.summarise(statement) == summary


def test_statements_and_commit_have_spans_with_the_requests_id(
    exporter: InMemorySpanExporter, database: Database
) -> None:
    with traced_request():
        select(database)
    assert names(exporter) == ["BEGIN", "SELECT", "COMMIT", "request"]
    ids = {span.attributes[tracing.REQUEST_ID] for span in exporter.get_finished_spans()}
    assert ids == {REQUEST_ID}


def test_failed_statement_has_its_errors_type_but_not_its_message(
    exporter: InMemorySpanExporter, database: Database
) -> None:
    with pytest.raises(OperationalError, match="Hemlig"), traced_request():
        select(database, "Hemlig")
    assert names(exporter) == ["BEGIN", "SELECT", "request"]
    _, failed, _ = exporter.get_finished_spans()
    assert failed.attributes["error.type"] == "OperationalError"
    assert "Hemlig" not in "".join(span.to_json() for span in exporter.get_finished_spans())


def test_statement_outside_a_traced_request_has_no_span(
    exporter: InMemorySpanExporter, database: Database
) -> None:
    select(database)
    assert names(exporter) == []


def test_engine_has_no_listener_while_tracing_is_off() -> None:
    engine = Database("postgresql+psycopg2://127.0.0.1/unused", "sample").engine
    events = engine.dispatch
    assert [*events.before_cursor_execute, *events.after_cursor_execute, *events.commit] == []


def test_events_of_a_batch_link_to_the_span_that_has_their_statements(
    exporter: InMemorySpanExporter, database: Database
) -> None:
    with spans.handling("sample", [received(ThingHappened(1)), received(ThingHappened(2))]):
        select(database)
    *statements, first, second = exporter.get_finished_spans()
    assert {span.parent.span_id for span in statements} == {first.context.span_id}
    assert [link.context for link in second.links] == [first.context]


def test_anonymous_event_is_in_no_span(exporter: InMemorySpanExporter, database: Database) -> None:
    with spans.publishing("sample", [entry_of(ThingUntold(1))]):
        pass
    with spans.handling("sample", [received(ThingHappened(1)), received(ThingUntold(2))]):
        select(database)
    assert names(exporter) == ["handle sample.thing_happened.v1"]
