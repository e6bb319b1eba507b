"""Reading or expiring a log costs the same however long the log has grown, in every service."""

from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import date
from functools import partial
from unittest.mock import Mock
from uuid import UUID

import pytest
from sqlalchemy import text, true
from sqlalchemy.orm import Session

from infra.config import SERVICES
from infra.database import Database
from infra.database.change_log import ChangeEntry
from infra.database.change_queries import (
    ChangeLogQuery,
    UnitChangeLogQuery,
    delete_expired_changes,
    list_changes,
)
from infra.localisation import clock
from infra.programme.tree import ROOT, Node, Tree
from infra.security.caller import Caller
from infra.validation.query_strings import Paging
from services.membership.member_details.access_log import accesses_to_member, is_over_limit
from services.membership.privacy.audit import list_audit
from services.membership.privacy.log_expiry import delete_expired_log_entries
from tests.servers import PostgresServer
from tests.support.databases import clone_database
from tests.support.query_cost import rows_read

pytestmark = pytest.mark.slow

ENTRIES = 10_000
MAX_ROWS_READ = 500
ID = UUID(int=1)
QUIET = "quiet"
BUSY = "busy"

# The quiet branch has only the three oldest entries. None has expired.
UNIT = f"CASE WHEN n <= 3 THEN '{QUIET}' ELSE '{BUSY}' END"
NUMBERED_ID = "lpad(to_hex(n), 32, '0')::uuid"
AT = f"now() - ({ENTRIES} - n) * interval '1 minute'"
SERIES = f"FROM generate_series(1, {ENTRIES}) n"
CHANGE_LOG = f"""
    INSERT INTO change_entry (id, at, operation, unit, record, is_routine, who)
    SELECT {NUMBERED_ID}, {AT}, 'change', {UNIT}, {NUMBERED_ID}, mod(n, 2) = 0, 'app' {SERIES}"""
AUDIT_LOG = f"""
    INSERT INTO audit_entry (id, at, kind, unit, who)
    SELECT {NUMBERED_ID}, {AT}, 'list_exported', {UNIT}, 'app' {SERIES}"""
ACCESS_LOG = f"""
    INSERT INTO access_log (member_id, at, purpose, what, who, counted_on)
    SELECT {NUMBERED_ID}, {AT}, 'call', 'read', 'app', current_date - n {SERIES}"""

Work = Callable[[Session], object]


def with_logs(server: PostgresServer, service: str, *logs: str) -> Iterator[Database]:
    url = clone_database(server, f"log_plans_{service}_{len(logs)}", service)
    with closing(Database(url, service)) as database:
        with database.transaction() as session:
            for statement in (*logs, "ANALYZE"):
                session.execute(text(statement))
        yield database


@pytest.fixture(scope="module", params=SERVICES)
def with_changes(request: pytest.FixtureRequest, databases: PostgresServer) -> Iterator[Database]:
    yield from with_logs(databases, request.param, CHANGE_LOG)


@pytest.fixture(scope="module")
def with_privacy_logs(databases: PostgresServer) -> Iterator[Database]:
    yield from with_logs(databases, "membership", AUDIT_LOG, ACCESS_LOG)


READERS = {
    "quiet branch": ChangeEntry.unit.in_([QUIET]),
    "quiet district": ChangeEntry.unit.in_([QUIET, "district", "empty"]),
    "busy branch": ChangeEntry.unit.in_([BUSY]),
    "party": true(),
    "member": ChangeEntry.record.in_([str(ID)]),
}


@pytest.mark.parametrize("routine", [False, True])
@pytest.mark.parametrize("reader", READERS)
def test_page_of_changes_reads_few_entries(
    with_changes: Database, reader: str, routine: bool
) -> None:
    read = partial(list_changes, where=READERS[reader], query=ChangeLogQuery(routine=routine))
    assert rows_read(with_changes, read) < MAX_ROWS_READ


def test_expiry_of_changes_reads_few_entries(with_changes: Database) -> None:
    assert rows_read(with_changes, delete_expired_changes) < MAX_ROWS_READ


def read_audit(session: Session, unit: str) -> None:
    branches = [Node(code, code, "branch", ROOT, None, True, date.min) for code in (QUIET, BUSY)]
    tree = Tree([Node(ROOT, ROOT, "party", None, None, True, date.min), *branches])
    caller = Caller("test", frozenset(), unit=ROOT, expires=0)
    assert list_audit(session, Mock(), tree, UnitChangeLogQuery(unit=unit), caller, []).items


PRIVACY_WORK: dict[str, Work] = {
    **{f"audit of {unit}": partial(read_audit, unit=unit) for unit in (QUIET, BUSY, ROOT)},
    "readers of a member": partial(accesses_to_member, ids=[ID], query=Paging()),
    "daily limit": lambda session: is_over_limit(session, "app", clock.today()),
    "expiry": delete_expired_log_entries,
}


@pytest.mark.parametrize("work", PRIVACY_WORK)
def test_audit_and_access_logs_are_read_in_part(with_privacy_logs: Database, work: str) -> None:
    assert rows_read(with_privacy_logs, PRIVACY_WORK[work]) < MAX_ROWS_READ
