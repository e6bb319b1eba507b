"""A request that is stuck in a service, because its database does not respond."""

from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from typing import Any

import psycopg2

from tests.servers import PostgresServer
from tests.support.process import ServiceProcess, eventually

WAITING = "SELECT count(*) FROM pg_locks WHERE relation = 'conversation'::regclass AND NOT granted"


@contextmanager
def blocked_request(
    report: Mapping[str, Any], campaign: ServiceProcess, databases: PostgresServer
) -> Iterator[None]:
    """Send a request to the campaign service and keep it blocked on a table lock.

    The lock is released when the `with` block ends.
    """
    with (
        closing(psycopg2.connect(databases.url("campaign"))) as holding,
        # The test ignores the response.
        ThreadPoolExecutor(1) as client,
    ):
        holding.cursor().execute("LOCK TABLE conversation")
        client.submit(campaign.call, "POST", "campaign", "/conversations", report)
        eventually(lambda: databases.execute(WAITING, database="campaign") != "0", "it waits")
        yield
