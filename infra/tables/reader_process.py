"""Reads an uploaded file in a process of its own, with limited memory and time.

A spreadsheet library cannot pause, and a small file can make it allocate gigabytes. So a service
calls `run_reader` with the name of a module, which is run as a program and calls `serve`. It gets
a task as a line of JSON, followed by the file, and writes messages as lines of JSON.
"""

import os
import resource
import select
import signal
import subprocess
import sys
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import IO, Any, cast

import orjson

from infra.core.errors import Unavailable
from infra.programme.current import PROGRAMME

MAX_MEMORY_BYTES = 384 * 2**20
"""The memory limit of the process. A register takes 70 MB, and 140 MB for each 100,000 rows.

The process shares a container with its service, whose limit must have room for both.
"""

MAX_CPU_SECONDS = 600
WAIT_SECONDS = 0.5
READ_BYTES = 1 << 16
PACKAGES = Path(__file__).parents[2]

TOO_COMPLEX = {
    "kind": "too_complex",
    "detail": "The file is damaged, or too large to read. Save its table alone as CSV.",
}


def run_reader(
    module: str, task: Mapping[str, object], pieces: Iterable[bytes]
) -> Generator[dict[str, Any] | None, None, None]:
    """Read a file in a subprocess. Yields the subprocess's messages, or None while waiting.

    Closing the generator stops the subprocess. If it runs out of time or memory, the last message
    has a `problem` key.
    """
    # Keep secrets from the reader process. It only needs the programme, for the column headers.
    env = {name: value for name, value in os.environ.items() if not name.startswith("SAMTAL_")}
    env["SAMTAL_PROGRAMME"] = str(PROGRAMME.folder.resolve())
    process = subprocess.Popen(  # noqa: S603
        [sys.executable, "-m", module],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        # Discard errors, because a traceback can quote personal data from the file.
        stderr=subprocess.DEVNULL,
        cwd=PACKAGES,
        env=env,
    )
    source = cast("IO[bytes]", process.stdout)
    sink = cast("IO[bytes]", process.stdin)
    try:
        with suppress(BrokenPipeError), sink:
            sink.write(orjson.dumps(task) + b"\n")
            for piece in pieces:
                sink.write(piece)
        yield from _read_messages(source.fileno())
        status = process.wait()
    finally:
        process.kill()
        process.wait()
        source.close()
    if -status in (signal.SIGINT, signal.SIGTERM):
        raise Unavailable("The service is stopping. The file can be read after its start.")
    if status:
        yield {"problem": TOO_COMPLEX}


def _read_messages(descriptor: int) -> Iterator[dict[str, Any] | None]:
    rest = bytearray()
    while True:
        if not select.select([descriptor], [], [], WAIT_SECONDS)[0]:
            yield None
        elif data := os.read(descriptor, READ_BYTES):
            rest += data
            if b"\n" in data:
                *lines, rest = rest.split(b"\n")
                yield from map(orjson.loads, lines)
        else:
            return


def serve(run_task: Callable[[Any, bytes], Iterable[Mapping[str, object]]]) -> None:
    """In the subprocess: limit its resources, and send the messages that `run_task` gives."""
    limits = {
        resource.RLIMIT_CORE: 0,
        resource.RLIMIT_CPU: MAX_CPU_SECONDS,
        resource.RLIMIT_DATA: MAX_MEMORY_BYTES,
    }
    for kind, limit in limits.items():
        # The system may already have a lower limit, or may not support this kind of limit.
        with suppress(ValueError):
            resource.setrlimit(kind, (limit, limit))
    task = orjson.loads(sys.stdin.buffer.readline())
    for message in run_task(task, sys.stdin.buffer.read()):
        sys.stdout.buffer.write(orjson.dumps(message) + b"\n")
