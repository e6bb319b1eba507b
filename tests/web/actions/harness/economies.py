"""Leaves out work that changes nothing that is stored. This runs in the services' process."""

from pathlib import Path

from infra.database import Database
from infra.events import relay
from services.access.pages.files import WebFiles, load_web_files

FETCHES_COUNT = b"if (!fetchValue) return undefined;"
"""The line of `web/shell/navigation.js` that decides whether the menu fetches a count."""

_read_body = WebFiles._read_body


def install() -> None:
    relay.PAUSE_FACTOR = 0
    Database.waits_for_disk = False
    Database.should_poll = lambda database, polled_at: database.written_at > polled_at
    WebFiles._read_body = _read_body_without_counts
    load_web_files.cache_clear()


def _read_body_without_counts(files: WebFiles, path: Path, name: str) -> bytes:
    """The menu fetches its counts after every action, which is most of the services' work."""
    body = _read_body(files, path, name)
    return body.replace(FETCHES_COUNT, b"return;") if name == "shell/navigation.js" else body
