"""Reads links and codes from the demo's e-mails, which are files in the local mailbox."""

import re
import time
from collections.abc import Iterator
from email import message_from_bytes
from pathlib import Path

import click

from samtal.client import Client
from samtal.demo.filler import POLL_SECONDS, STALLED_SECONDS


class Mailbox:
    """Finds a pattern in the demo's messages, and reads each message once."""

    def __init__(self, pattern: re.Pattern[bytes]) -> None:
        self._pattern = pattern
        self._read: set[Path] = set()

    def read_new(self, client: Client) -> Iterator[str]:
        """Yield the pattern's match in each e-mail received since the last call, oldest first."""
        new = set((client.settings.home / "mailbox" / "new").glob("*")) - self._read
        self._read |= new
        for path in sorted(
            new, key=lambda mail_file: (mail_file.stat().st_mtime_ns, mail_file.name)
        ):
            for part in message_from_bytes(path.read_bytes()).walk():
                content = part.get_payload(decode=True)
                if isinstance(content, bytes) and (match := self._pattern.search(content)):
                    yield match[1].decode()
                    break

    def skip_existing(self, client: Client) -> None:
        """Ignore the e-mails received so far, which an interrupted run can have left."""
        list(self.read_new(client))

    def wait_for_new(self, client: Client) -> list[str]:
        deadline = time.monotonic() + STALLED_SECONDS
        while not (matches := list(self.read_new(client))):
            if time.monotonic() > deadline:
                raise click.ClickException("Mail does not arrive. Run samtal doctor to see why.")
            time.sleep(POLL_SECONDS)
        return matches
