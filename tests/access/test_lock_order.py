"""Tests the order of the routes' locks. SQLite has none, so the requests for them are recorded."""

from collections.abc import Iterator
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import pytest
from nameko.testing.services import worker_factory
from sqlalchemy import event
from sqlalchemy.orm import ORMExecuteState, Session

from infra.localisation import clock
from infra.security.caller import Caller
from infra.validation.schema import EmptyRequest
from services.access.links.canvasses import CanvassLink
from services.access.service import AccessService
from tests.support.databases import new_database


@pytest.fixture
def locking_statements() -> Iterator[list[str]]:
    statements: list[str] = []

    def record(state: ORMExecuteState) -> None:
        if "FOR UPDATE" in str(state.statement):
            statements.append(str(state.statement))

    event.listen(Session, "do_orm_execute", record)
    yield statements
    event.remove(Session, "do_orm_execute", record)


def test_ending_a_canvass_locks_no_link_ahead_of_the_others(
    tmp_path: Path, locking_statements: list[str]
) -> None:
    link_id = uuid4()
    now = clock.now()
    until = now + timedelta(hours=1)
    link = CanvassLink(
        id=link_id, digest=b"", unit="1280", until=until, devices=5, opened=0, created_at=now
    )
    caller = Caller("officer", frozenset({"access:invite"}), "SE", expires=0)
    with closing(new_database(f"sqlite:///{tmp_path}/access.db", "access")) as database:
        with database.transaction() as session:
            session.add(link)
        service = worker_factory(AccessService, database=database, caller=caller)

        service.end_canvass(link_id, EmptyRequest())

    [statement] = locking_statements
    assert "ORDER BY canvass_link.id" in statement
