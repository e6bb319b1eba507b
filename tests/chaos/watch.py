"""Polls the databases to measure pauses in publishing and counting events."""

import threading
import time
from bisect import bisect_left, bisect_right
from itertools import pairwise

import psycopg2

from tests.servers import PostgresServer
from tests.support.process import eventually

PACE = 0.05
PUBLISHED = "SELECT position FROM published"
# Each counted event updates a party-wide counter row. PostgreSQL changes a row's xmin on every
# update.
COUNTED = "SELECT string_agg(xmin::text, ' ' ORDER BY measure, year) FROM year_counter"


class Watch(threading.Thread):
    """A thread that polls the databases for progress twenty times a second."""

    def __init__(self, server: PostgresServer) -> None:
        super().__init__(daemon=True)
        # Watch each producer separately, so that an active one cannot hide a stalled one.
        self._pollers = {
            "publishing": [
                QueryPoller(server.url(name), PUBLISHED) for name in ("membership", "campaign")
            ],
            "counting": [QueryPoller(server.url("metrics"), f"{COUNTED} WHERE unit = 'SE'")],
        }
        self._stopping = threading.Event()

    def run(self) -> None:
        """Poll for progress until `close` is called."""
        while not self._stopping.wait(PACE):
            for poller in self._all():
                poller.poll()

    def close(self) -> None:
        """Stop polling and close the connections."""
        self._stopping.set()
        self.join(10)
        for poller in self._all():
            poller.close()

    def await_progress(self, when: str, seconds: float = 60.0) -> None:
        """Wait until both event publishing and event counting have resumed."""
        now = time.monotonic()
        for what, pollers in self._pollers.items():
            for poller in pollers:
                eventually(lambda at=poller: at.moved[-1:] > [now], f"{what} again {when}", seconds)

    def longest_gap(self, what: str, start: float, end: float) -> float:
        """Return the longest pause in an activity during the given period, in seconds.

        The `what` argument names the activity: "publishing" or "counting".
        """
        return max(poller.longest_gap(start, end) for poller in self._pollers[what])

    def first_after(self, what: str, start: float) -> float:
        """Return how many seconds after `start` an activity had resumed in all services.

        The `what` argument names the activity: "publishing" or "counting".
        """
        return max(poller.first_after(start) for poller in self._pollers[what])

    def _all(self) -> list["QueryPoller"]:
        return [poller for pollers in self._pollers.values() for poller in pollers]


class QueryPoller:
    """Polls one query over a direct database connection that bypasses the fault proxies."""

    def __init__(self, url: str, query: str) -> None:
        self._url = url
        self._query = query
        self._connection: psycopg2.extensions.connection | None = None
        self._last: object = None
        self.moved: list[float] = []
        """The monotonic times at which the query result changed."""

    def poll(self) -> None:
        """Run the query and record the time if the result changed. Ignore database errors."""
        try:
            if self._connection is None:
                self._connection = psycopg2.connect(self._url, connect_timeout=1)
                self._connection.autocommit = True
            with self._connection.cursor() as cursor:
                cursor.execute(self._query)
                rows = cursor.fetchall()
        except psycopg2.Error:
            self.close()
            return
        if self._last is not None and rows != self._last:
            self.moved.append(time.monotonic())
        self._last = rows

    def longest_gap(self, start: float, end: float) -> float:
        """Return the longest time without a change between `start` and `end`, in seconds."""
        moved = self.moved[bisect_left(self.moved, start) : bisect_right(self.moved, end)]
        return max(b - a for a, b in pairwise([start, *moved, end]))

    def first_after(self, start: float) -> float:
        """Return the seconds from `start` to the next change, or infinity if there was none."""
        place = bisect_right(self.moved, start)
        return self.moved[place] - start if place < len(self.moved) else float("inf")

    def close(self) -> None:
        """Close the connection."""
        if self._connection is not None:
            self._connection.close()
            self._connection = None
