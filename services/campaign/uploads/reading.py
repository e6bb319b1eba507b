"""Has an uploaded file read in a subprocess, while the request waits."""

import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager
from typing import Any

from nameko.extensions import DependencyProvider

from infra.core.errors import Unavailable
from infra.tables.encodings import Reading
from infra.tables.reader_process import TOO_COMPLEX, run_reader
from services.campaign.uploads import reader
from services.campaign.uploads.schemas import TableProblem, TableRequest, TableResponse

MAX_QUEUE_SECONDS = 45
MAX_READING_SECONDS = 120
"""The gateway and the page wait for three minutes, which is longer than these two together."""


class ReaderTurns(DependencyProvider):
    """Lets one file be read at a time, because the service's memory has room for one reader."""

    def setup(self) -> None:
        self._lock = threading.Lock()

    def get_dependency(self, worker_ctx: Any) -> "ReaderTurns":
        return self

    @contextmanager
    def take(self) -> Iterator[None]:
        if not self._lock.acquire(timeout=MAX_QUEUE_SECONDS):
            raise Unavailable("Other files are being read. Try again in a moment.")
        try:
            yield
        finally:
            self._lock.release()


def read_table(request: TableRequest, pieces: Iterable[bytes]) -> TableResponse:
    task = reader.Task(
        headers=request.headers,
        prefixes=request.prefixes,
        sheet=request.sheet,
        encoding=request.encoding,
    )
    found = _wait_for_reader(task, pieces)
    readings = [Reading(**reading) for reading in found.pop("readings", [])]
    problem = found.pop("problem", None)
    return TableResponse(
        **found, readings=readings, problem=TableProblem(**problem) if problem else None
    )


def _wait_for_reader(task: reader.Task, pieces: Iterable[bytes]) -> dict[str, Any]:
    deadline = time.monotonic() + MAX_READING_SECONDS
    with closing(run_reader(reader.__name__, task, pieces)) as messages:
        for message in messages:
            if message:
                return message
            if time.monotonic() > deadline:
                break
    return {"problem": TOO_COMPLEX}
