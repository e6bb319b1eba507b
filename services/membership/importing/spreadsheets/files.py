"""A file to read a table from: on disk, or in memory."""

import io
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Literal


@dataclass(frozen=True)
class MemoryFile:
    """An upload, kept in memory because a temporary file could leave personal data on disk."""

    name: str
    content: bytes

    def open(self, _mode: Literal["rb"]) -> IO[bytes]:
        return io.BytesIO(self.content)


File = Path | MemoryFile


def open_text(file: File, encoding: str) -> IO[str]:
    """Open the file with its line ends unchanged. Raises LookupError for an unknown encoding."""
    # The lookup comes first, so that its error leaves no file open.
    "".encode(encoding)
    return io.TextIOWrapper(file.open("rb"), encoding, newline="")
