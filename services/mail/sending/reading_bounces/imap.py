"""The IMAP mailbox that receives the bounces."""

import imaplib
import re
import ssl
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from typing import Any

from infra.config.mail_settings import MailServer

TIMEOUT_SECONDS = 20
BATCH_SIZE = 20
UID = re.compile(rb"UID (\d+)")

MAX_MESSAGE_BYTES = 256_000
"""How much of each bounce is fetched. The status code is near the start, so this is enough."""

Handle = Callable[[Mapping[int, bytes]], Collection[int]]
"""A callback that receives messages by IMAP UID, and returns the UIDs of the ones to delete."""


class Mailbox:
    """Reads new messages from an IMAP folder. It remembers the last one read only in memory."""

    def __init__(self, server: MailServer) -> None:
        self._server = server
        self._validity: list[Any] = []
        self._last_uid = 0
        self._left_in_folder = 0  # How many messages have been read, but not deleted.

    def read(self, handle: Handle, batches: int) -> bool:
        """Pass up to `batches` batches of new messages to `handle`. Returns whether more may wait.

        If `handle` raises, its batch is read again next time. Raises OSError if the server fails.
        """
        with self._connect() as imap:
            return all(self._read_batch(imap, handle) for _ in range(batches))

    def find_problem(self) -> str | None:
        """Log in and open the folder. Returns why that fails, or None."""
        try:
            with self._connect() as imap:
                self._select(imap)
        except OSError as error:
            return str(error) or type(error).__name__
        return None

    @contextmanager
    def _connect(self) -> Iterator[imaplib.IMAP4]:
        server = self._server
        context = ssl.create_default_context()
        with _step("the greeting"):
            imap = imaplib.IMAP4_SSL(
                server.host, server.port, ssl_context=context, timeout=TIMEOUT_SECONDS
            )
        try:
            with _step("the login"):
                imap.login(server.user or "", server.password)
            yield imap
            with suppress(OSError, imaplib.IMAP4.error):
                imap.logout()
        finally:
            with suppress(OSError):
                imap.shutdown()

    def _read_batch(self, imap: imaplib.IMAP4, handle: Handle) -> bool:
        uids = self._next_uids(imap, self._select(imap))
        if not uids:
            return False
        handled = handle(_fetch(imap, uids))
        if handled:
            _delete(imap, handled)
        self._last_uid = uids[-1]
        self._left_in_folder += len(uids) - len(handled)
        return True

    def _select(self, imap: imaplib.IMAP4) -> int:
        """Open the folder, and return its number of messages."""
        with _step("opening the folder"):
            count = int(_checked(imap.select(f'"{self._server.folder or "INBOX"}"'))[-1] or 0)
        validity = imap.response("UIDVALIDITY")[1]
        if validity != self._validity:
            self._validity = validity
            self._last_uid = 0
            self._left_in_folder = 0
        return count

    def _next_uids(self, imap: imaplib.IMAP4, count: int) -> list[int]:
        if count == 0:
            return []
        # imaplib refuses an answer of over 1 MB, so search only the start of the folder: the
        # messages that were left there, and one batch more. These numbers are positions, not UIDs.
        criteria = [f"1:{min(count, self._left_in_folder + BATCH_SIZE)}"]
        criteria += ["NOT", "UID", f"1:{self._last_uid}"] if self._last_uid else []
        with _step("the search"):
            lines = _checked(imap.search(None, *criteria))
            numbers = sorted(int(number) for line in lines if line for number in line.split())
            if not numbers:
                return []
            lines = _checked(imap.fetch(_set_of(numbers[:BATCH_SIZE]), "(UID)"))
        uids = {int(uid) for line in lines if line for uid in UID.findall(line)}
        return sorted(uid for uid in uids if uid > self._last_uid)[:BATCH_SIZE]


def _fetch(imap: imaplib.IMAP4, uids: Collection[int]) -> dict[int, bytes]:
    """Fetch the start of each message, without marking it as read."""
    with _step("fetching"):
        items = f"(UID BODY.PEEK[]<0.{MAX_MESSAGE_BYTES}>)"
        lines = _checked(imap.uid("FETCH", _set_of(uids), items))
    messages = {}
    for line, following in zip(lines, [*lines[1:], b""], strict=True):
        # Exchange sends the UID after the message, and other servers before it.
        if isinstance(line, tuple) and (uid := UID.search(line[0] + following)):
            messages[int(uid[1])] = line[1]
    return messages


def _delete(imap: imaplib.IMAP4, uids: Collection[int]) -> None:
    with _step("deleting"):
        _checked(imap.uid("STORE", _set_of(uids), "+FLAGS.SILENT", r"(\Deleted)"))
        # A plain EXPUNGE also removes messages that a person has marked for deletion.
        has_uidplus = b"UIDPLUS" in _checked(imap.capability())[-1].upper()
        _checked(imap.uid("EXPUNGE", _set_of(uids)) if has_uidplus else imap.expunge())


def _set_of(numbers: Collection[int]) -> str:
    return ",".join(map(str, numbers))


def _checked(response: tuple[str, list[Any]]) -> list[Any]:
    status, lines = response
    if status != "OK":
        raise imaplib.IMAP4.error(status)
    return lines


@contextmanager
def _step(name: str) -> Iterator[None]:
    """Wrap an IMAP command to hide the server's error text, which can quote a password."""
    try:
        yield
    except OSError:
        raise
    except (imaplib.IMAP4.error, ValueError):
        raise ConnectionError(f"The IMAP server failed at {name}.") from None
