"""Recognises an installation that has never run, where nearly every check would fail."""

import click
from sqlalchemy import inspect, literal, select, table
from sqlalchemy.orm import Session

from infra.config import SERVICES, Config
from infra.database import migrate
from infra.observability.remedies import is_compose, start_command
from infra.transport.rabbitmq.topology import queue_of
from samtal.broker.amqp import connect, queue_counts
from samtal.doctor.finding import Finding
from samtal.installation.migrate import open_database


def finding(settings: Config) -> Finding | None:
    """Return a failed check that says how to start Samtal, if it has never run here.

    Returns None otherwise, and also if a database or the broker is unreachable, which the other
    checks of `samtal doctor` report.
    """
    try:
        states = {_state(settings, service) for service in SERVICES}
        if not states <= {"older", "current", "newer"} or _has_queues(settings):
            return None
    except click.ClickException:
        return None
    if settings.embedded:
        text = (
            f"Samtal has never run in {settings.home}. Run: samtal run. If the data is elsewhere, "
            "set SAMTAL_HOME"
        )
    else:
        migration = "samtal migrate && " if "older" in states and not is_compose() else ""
        text = f"Samtal has never run here. Run: {migration}{start_command()}"
    return Finding(False, "first start", text)


def _state(settings: Config, service: str) -> str:
    """Return "used" if the service has stored an event, else its schema's state, like "older"."""
    if settings.embedded and not (settings.home / f"{service}.db").exists():
        return "older"
    with open_database(settings, service) as database, database.read_only() as session:
        if _has_rows(session, "outbox") or _has_rows(session, "feed"):
            return "used"
        return migrate.state(session.connection(), service)


def _has_rows(session: Session, name: str) -> bool:
    if not inspect(session.connection()).has_table(name):
        return False
    return session.scalar(select(literal(1)).select_from(table(name)).limit(1)) is not None


def _has_queues(settings: Config) -> bool:
    if settings.embedded:
        return False
    with connect(settings) as connection:
        return any(queue_counts(connection, queue_of(name)) is not None for name in SERVICES)
