"""All databases are captured at one moment."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event

import pytest
from sqlalchemy import select, update

from infra.database import Database
from infra.events.feed_table import FeedHead
from samtal.backup.snapshots import open_snapshots
from tests.support.databases import clone_database, new_database

NAMES = ("campaign", "metrics")


@pytest.mark.parametrize("engine", ["sqlite", pytest.param("postgresql", marks=pytest.mark.slow)])
def test_no_snapshot_is_ahead_of_an_earlier_write(
    engine: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    urls = [f"sqlite:///{tmp_path}/{name}.db" for name in NAMES]
    if engine == "postgresql":
        server = request.getfixturevalue("databases")
        urls = [clone_database(server, f"snapshot_{name}", name) for name in NAMES]
    writers = list(map(new_database, urls, NAMES))
    readers = list(map(Database, urls, NAMES))
    stop = Event()

    def write_in_order() -> None:
        while not stop.wait(0.001):
            for database in writers:
                with database.transaction() as session:
                    session.execute(update(FeedHead).values(head=FeedHead.head + 1))

    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write_in_order)
        first = 0
        try:
            while first < 50 and not writer.done():
                with open_snapshots(readers) as snapshots:
                    first, second = (snapshots[n].scalar(select(FeedHead.head)) for n in NAMES)
                assert first - second in (0, 1)
                stop.wait(0.005)
        finally:
            stop.set()
        writer.result()
    for database in (*writers, *readers):
        database.close()
