"""The queries on queue-like tables stay cheap when PostgreSQL's statistics show an empty queue."""

from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from functools import partial
from hashlib import sha256
from uuid import UUID

import pytest
from sqlalchemy import text, true
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.events import dead_letters, feed_table, outbox
from infra.events.relay import BATCH_SIZE
from infra.programme.tree import ROOT, Tree
from infra.security import context
from infra.security.scopes import STABLE_ONLY
from services.access.webhooks.deliverer import PAGE_SIZE
from services.campaign.conversations.queries import list_conversations
from services.campaign.conversations.schemas import ConversationsQuery
from services.mail.messages import deliveries
from services.mail.messages.deliveries import Delivery
from services.mail.messages.priorities import BULK, CODE, OTHER_SECRET, TIMELY
from services.mail.preferences.reminder_limit import last_reminded
from services.mail.sending.preparation import find_due_messages
from services.membership.importing.absences import count_absent
from services.membership.importing.applying import next_rows
from services.membership.importing.models import Import
from services.membership.privacy.large_reads import check_readings
from services.membership.register.lapses.ending_job import advance_endings
from services.training.completions.queries import list_completions
from services.training.completions.schemas import CompletionsQuery
from tests.servers import PostgresServer
from tests.support.databases import clone_database
from tests.support.query_cost import rows_processed, rows_read

pytestmark = pytest.mark.slow

QUEUED = 100_000
MAX_ROWS_READ = 5_000
ID = UUID(int=QUEUED // 2)
NUMBERED_ID = "lpad(to_hex(n), 32, '0')::uuid"
SERIES = f"FROM generate_series(1, {QUEUED}) n"
EARLIER_SERIES = f"FROM generate_series({QUEUED + 1}, {2 * QUEUED}) n"

DELIVERIES = f"""
    INSERT INTO delivery (id, message_id, addressee_id, priority, state, due_at, attempts)
    SELECT {NUMBERED_ID}, {{}}, {NUMBERED_ID}, {BULK}, '{{}}', now() - interval '1 hour', 0 """
MESSAGE = f"""
    INSERT INTO message (id, kind, is_prepared, created_at, due_at)
    VALUES ('{ID}', 'mailing', true, now(), now())"""
EVENTS = f"""
    INSERT INTO outbox (event_id, name, time, body)
    SELECT {NUMBERED_ID}, 'sample.v1', now(), '{{}}' {SERIES}"""
MESSAGES = f"""
    INSERT INTO message (id, kind, is_prepared, created_at, due_at)
    SELECT {NUMBERED_ID}, 'mailing', {{}}, now(), timestamptz '2020-01-01' + n * interval '1 s' """
IMPORT_ROWS = """
    INSERT INTO import_row (import_id, attempt, position, number, status, content)
    SELECT '{}', 1, n, n, 'created', '' """

Filled = Callable[[str, list[str], list[str]], Database]


@pytest.fixture(scope="module")
def filled(databases: PostgresServer) -> Iterator[Filled]:
    """Create a service's database, and run statements before and after ANALYZE."""
    opened: list[Database] = []

    def fill(service: str, earlier: list[str], later: list[str]) -> Database:
        opened.append(
            Database(clone_database(databases, f"queue_plans_{len(opened)}", service), service)
        )
        with opened[-1].transaction() as session:
            # The rows' parents are irrelevant here, so foreign keys are not checked.
            session.execute(text("SET LOCAL session_replication_role = replica"))
            for statement in (*earlier, "ANALYZE", *later):
                session.execute(text(statement))
        return opened[-1]

    yield fill
    for database in opened:
        database.close()


@pytest.fixture(scope="module", params=["first mailing", "second mailing"])
def mailing(request: pytest.FixtureRequest, filled: Filled) -> Database:
    sent = DELIVERIES.format(f"'{UUID(int=1)}'", "sent") + EARLIER_SERIES
    waiting = DELIVERIES.format(f"'{ID}'", "waiting") + SERIES
    earlier = [sent] if request.param == "second mailing" else []
    return filled("mail", earlier, [MESSAGE, waiting])


SECRETS = (CODE, OTHER_SECRET)
CHOSEN_CONDITION = Delivery.id == ID
SENDING_STEPS: dict[str, Callable[[Session], object]] = {
    "find mail": partial(deliveries.first_due_priority, priorities=(TIMELY, BULK), where=true()),
    "find code": partial(deliveries.first_due_priority, priorities=SECRETS, where=true()),
    "claim": partial(deliveries.claim, priorities=(TIMELY, BULK), limit=25),
    "begin": partial(deliveries.begin, delivery_id=ID, address_id=None, token_digest=b"digest"),
    "mark sent": partial(deliveries.mark_sent, delivery_id=ID, reason=None),
    "release": partial(deliveries.release, ids=[ID]),
    "drop": partial(deliveries.settle_waiting, where=CHOSEN_CONDITION, state="failed", reason=None),
    "find expired": deliveries.expired_ids,
    "find interrupted": deliveries.interrupted_ids,
    "find last reminder": partial(last_reminded, ids=[ID]),
}


@pytest.mark.parametrize("step", SENDING_STEPS)
def test_sending_reads_few_deliveries(mailing: Database, step: str) -> None:
    assert rows_read(mailing, SENDING_STEPS[step]) < MAX_ROWS_READ


def test_relay_reads_few_rows_of_a_full_outbox(filled: Filled) -> None:
    database = filled("training", [], [EVENTS])
    assert rows_read(database, partial(outbox.sequence, limit=1000)) < MAX_ROWS_READ


def test_retries_read_few_dead_letters(filled: Filled) -> None:
    rows = f"""
        INSERT INTO dead_letter
            (id, subscription, body, error, attempts, first_failed_at, failed_at, retry_at)
        SELECT {NUMBERED_ID}, 'training', '', '', 1, now(), now(), '2020-01-01'
        {SERIES}"""
    database = filled("training", [], [rows])
    assert rows_read(database, partial(dead_letters.due, subscription="training")) < MAX_ROWS_READ
    assert (
        rows_read(database, partial(dead_letters.lock, dead_letter_id=ID, only_if_due=True))
        < MAX_ROWS_READ
    )


@pytest.mark.parametrize("analysed_after", range(4))
def test_comparing_a_second_file_reads_few_rows_for_each_member(
    filled: Filled, analysed_after: int
) -> None:
    size = 3000
    series = f"FROM generate_series(1, {size}) n"
    members = f"""
        INSERT INTO member (id, unit, joined_unit, status, joined_on, source, interests,
            competences, personal, member_number_index)
        SELECT {NUMBERED_ID}, '1082', '1082', 'member', now(), 'import', '[]', '[]', '', int4send(n)
        {series}"""
    second_file = f"""
        INSERT INTO import_row
            (import_id, attempt, position, number, status, content, member_id, member_number_index)
        SELECT '{ID}', 1, n, n, CASE WHEN mod(n, 2) = 0 THEN 'unchanged' ELSE 'rejected' END, '',
            {NUMBERED_ID}, int4send(n)
        {series}"""
    steps = [IMPORT_ROWS.format(UUID(int=1)) + series, members, second_file]
    database = filled("membership", steps[:analysed_after], steps[analysed_after:])
    count = partial(count_absent, tree=Tree([]), upload=Import(id=ID, attempt=1, unit=ROOT))
    assert size <= rows_processed(database, count) < 30 * size


@pytest.mark.parametrize("earlier", [[], [IMPORT_ROWS.format(UUID(int=1)) + SERIES]], ids=len)
def test_applying_an_import_reads_few_rows(filled: Filled, earlier: list[str]) -> None:
    database = filled("membership", earlier, [IMPORT_ROWS.format(ID) + SERIES])
    upload = Import(id=ID, attempt=1, rows_done=0)
    assert rows_read(database, partial(next_rows, upload=upload)) < MAX_ROWS_READ


def test_webhook_delivery_reads_few_events(filled: Filled) -> None:
    """A webhook has no table of deliveries. Its queue is the unread part of a feed."""
    database = filled("training", [], [EVENTS])
    with database.transaction() as session:
        assert outbox.sequence(session, QUEUED) == QUEUED
    read = partial(feed_table.read, after=QUEUED // 2, limit=PAGE_SIZE)
    assert rows_read(database, read) < MAX_ROWS_READ


@pytest.mark.parametrize("seconds", [0, QUEUED // 2, 2 * QUEUED])
def test_finding_a_time_reads_few_events(filled: Filled, seconds: int) -> None:
    start = datetime(2020, 1, 1, tzinfo=UTC)
    events = EVENTS.replace("now()", f"timestamptz '{start}' + n * interval '1 s'")
    database = filled("training", [], [events])
    for _ in range(QUEUED // BATCH_SIZE):
        with database.transaction() as session:
            outbox.sequence(session, BATCH_SIZE)
    read = partial(feed_table.read, after=0, limit=1, since=start + timedelta(seconds=seconds))
    assert rows_read(database, read) < 2 * feed_table.MAX_CHECKPOINT_GAP


@pytest.mark.parametrize("earlier", [[], [MESSAGES.format("true") + EARLIER_SERIES]], ids=len)
def test_preparing_reads_few_messages(filled: Filled, earlier: list[str]) -> None:
    database = filled("mail", earlier, [MESSAGES.format("false") + SERIES])
    assert rows_read(database, find_due_messages) < MAX_ROWS_READ


def test_access_check_reads_few_unchecked_readings(filled: Filled) -> None:
    rows = f"INSERT INTO unchecked_reading (who, day) SELECT 'test', current_date {SERIES}"
    database = filled("membership", [], [rows])
    assert rows_read(database, lambda s: check_readings(s, load_tree(s))) < MAX_ROWS_READ


def test_ending_lapsed_memberships_reads_few_rows(filled: Filled) -> None:
    ending = f"""
        INSERT INTO lapse_ending (id, unit, count, started_at, status, ended, restored)
        VALUES ('{ID}', 'SE', {QUEUED}, now(), 'ending', 0, 0)"""
    half_done = f"""
        INSERT INTO ended_lapse (member_id, ending_id, left_on)
        SELECT {NUMBERED_ID}, '{ID}', CASE WHEN n < {QUEUED // 2} THEN current_date END {SERIES}"""
    database = filled("membership", [], [ending, half_done])
    assert rows_read(database, lambda s: advance_endings(s, load_tree(s))) < MAX_ROWS_READ


@pytest.mark.parametrize("service", ["campaign", "training"])
def test_connection_lists_its_own_records_without_reading_the_others(
    filled: Filled, service: str
) -> None:
    own = sha256(b"app@SE").hexdigest()[:16]
    sender = f"decode(CASE WHEN n <= 3 THEN '{own}' ELSE 'ff' END, 'hex')"
    series = f"FROM generate_series(1, {2 * MAX_ROWS_READ}) n"
    rows = {
        "campaign": f"""
            INSERT INTO conversation (id, sender, unit, arena, held_on, count, topics, logged_at)
            SELECT {NUMBERED_ID}, {sender}, '1280', 'door', now(), 1, '[]', now() {series}""",
        "training": f"""
            INSERT INTO completion
                (id, sender, member_id, course_id, session_id, unit, completed_on)
            SELECT {NUMBERED_ID}, {sender}, {NUMBERED_ID}, '{ID}', '{ID}', '1280', now()
            {series}""",
    }

    def list_own(session: Session) -> None:
        page = (
            list_conversations(session, Tree([]), ConversationsQuery(unit=ROOT, sent_by_me=True))
            if service == "campaign"
            else list_completions(session, Tree([]), CompletionsQuery(unit=ROOT, sent_by_me=True))
        )
        assert [row.id.int for row in page.items] == [3, 2, 1]

    database = filled(service, [rows[service]], [])
    with context.use_context(context.current().of("app", ROOT, scopes=[STABLE_ONLY])):
        assert rows_read(database, list_own) < 100
