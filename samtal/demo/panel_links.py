"""Reads the links to the member panel from the demo's mailbox, as the members would."""

import re
import time
from base64 import urlsafe_b64decode
from collections import defaultdict
from email import message_from_bytes
from pathlib import Path
from uuid import UUID

import click

from samtal.demo.pacing import POLL_SECONDS, STALLED_SECONDS

LINK = re.compile(rb"/svara#p=([\w-]{64})")


class PanelLinks:
    def __init__(self, maildir: Path) -> None:
        self._folder = maildir / "new"
        self._read: set[Path] = set()
        self._tokens: dict[str, list[str]] = defaultdict(list)

    def wait_for(self, wave_id: str, count: int) -> list[str]:
        """Return the wave's first `count` tokens. Every run gets them in the same order."""
        changed_at = time.monotonic()
        while len(self._tokens[wave_id]) < count:
            if self._read_new():
                changed_at = time.monotonic()
            elif time.monotonic() - changed_at > STALLED_SECONDS:
                raise click.ClickException(
                    "The invitations to the panel do not arrive. Run samtal doctor to see why."
                )
            else:
                time.sleep(POLL_SECONDS)
        return self._tokens[wave_id][:count]

    def _read_new(self) -> bool:
        new = set(self._folder.glob("*")) - self._read
        for path in sorted(new, key=lambda each: (each.stat().st_mtime_ns, each.name)):
            if token := _token_in(path.read_bytes()):
                # A token begins with the id of its wave.
                self._tokens[str(UUID(bytes=urlsafe_b64decode(token)[:16]))].append(token)
        self._read |= new
        return bool(new)


def _token_in(message: bytes) -> str | None:
    for part in message_from_bytes(message).walk():
        content = part.get_payload(decode=True)
        if isinstance(content, bytes) and (link := LINK.search(content)):
            return link[1].decode()
    return None
