"""Test helpers for writing to a producer's feed and inspecting its partitions."""

import threading
from collections.abc import Callable

from sqlalchemy import text

from infra.database import Database
from infra.events import outbox
from infra.events.event import decode
from infra.events.feed import LocalFeed
from infra.events.feed_table import Page
from tests.infra.samples import ThingHappened


def append(database: Database, *numbers: int) -> None:
    with database.transaction() as session:
        outbox.append(session, *(ThingHappened(number) for number in numbers))


def sequence(database: Database, limit: int = 1000) -> int:
    with database.transaction() as session:
        return outbox.sequence(session, limit)


def read_page(database: Database, after: int, limit: int) -> Page:
    return LocalFeed(database).read(after, limit)


def tables(database: Database) -> dict[str, int]:
    """Return the number of events in each feed partition."""
    query = text("SELECT tableoid::regclass::text, count(*) FROM feed GROUP BY 1")
    names = text("SELECT relid::text FROM pg_partition_tree('feed') WHERE isleaf")
    with database.read_only() as session:
        filled: dict[str, int] = dict(session.execute(query).all())  # type: ignore[arg-type]
        return {name: filled.get(name, 0) for name in session.scalars(names)}


def positions_and_numbers(database: Database) -> list[tuple[int, int]]:
    pairs: list[tuple[int, int]] = []
    while page := read_page(database, len(pairs), 33).entries:
        pairs += [(entry.position, decode(entry.body).data["number"]) for entry in page]
    return pairs


def in_threads(*works: Callable[[], object]) -> list[BaseException]:
    """Run the functions in parallel threads, and return the exceptions they raised."""
    failures: list[BaseException] = []

    def kept(work: Callable[[], object]) -> None:
        try:
            work()
        except BaseException as error:
            failures.append(error)

    threads = [threading.Thread(target=kept, args=[work]) for work in works]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return failures
