"""Runs `reader.py`, and passes on its messages without blocking other requests."""

import os
import select
import signal
import subprocess
import sys
from collections.abc import Generator, Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import IO, Any, cast

import orjson

from infra.core.errors import Unavailable
from infra.programme.current import PROGRAMME
from services.membership.importing.files import reader

WAIT_SECONDS = 0.5
READ_BYTES = 1 << 16
PACKAGES = Path(reader.__file__).parents[4]

TOO_COMPLEX = {
    "kind": "too_complex",
    "detail": "The file is damaged, or too large to read. Save its table alone as CSV.",
}


def run_reader(
    task: reader.Task, pieces: Iterable[bytes]
) -> Generator[dict[str, Any] | None, None, None]:
    """Read a file in a subprocess. Yields the subprocess's messages, or None while waiting.

    Closing the generator stops the subprocess. If it runs out of time or memory, the last message
    has a `problem` key.
    """
    # Keep secrets from the reader process. It only needs the programme, for the column headers.
    env = {name: value for name, value in os.environ.items() if not name.startswith("SAMTAL_")}
    env["SAMTAL_PROGRAMME"] = str(PROGRAMME.folder.resolve())
    process = subprocess.Popen(  # noqa: S603
        [sys.executable, "-m", reader.__name__],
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
        raise Unavailable("The service is stopping. The file is read after its start.")
    if status:
        yield {"problem": TOO_COMPLEX}


def _read_messages(descriptor: int) -> Iterator[dict[str, Any] | None]:
    rest = b""
    while True:
        if not select.select([descriptor], [], [], WAIT_SECONDS)[0]:
            yield None
        elif data := os.read(descriptor, READ_BYTES):
            *lines, rest = (rest + data).split(b"\n")
            yield from map(orjson.loads, lines)
        else:
            return
