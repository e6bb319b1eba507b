"""Reads the local mailbox, for the demo's visitors and for `samtal mailbox`.

An erasure or the expiry can delete a message at any time, and the Maildir then raises KeyError or
FileNotFoundError. Such a message is left out.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from email import message_from_bytes, policy
from email.header import decode_header, make_header
from email.message import EmailMessage
from email.parser import BytesHeaderParser
from functools import lru_cache
from itertools import islice
from mailbox import Maildir
from pathlib import Path
from typing import Annotated

from marshmallow import fields

from infra.core.chunks import in_chunks
from infra.core.errors import invalid
from infra.validation.fields import Text
from infra.validation.query_strings import Paging

AnyText = Annotated[str, fields.String()]


@dataclass(frozen=True, kw_only=True)
class MailboxQuery(Paging):
    """Filters the mailbox by a part of the recipient's e-mail address or of the subject."""

    search: Annotated[str, Text(0, 100)] = ""


@dataclass(frozen=True, kw_only=True)
class MailboxMessage:
    """A message's plain text, the content of its calendar files, and the names of other files."""

    key: AnyText
    to: AnyText
    subject: AnyText
    sent_at: datetime
    text: AnyText
    calendar: AnyText | None
    files: list[AnyText]


@dataclass(frozen=True, kw_only=True)
class MailboxPage:
    """One page of the mailbox. `total` counts the matching messages on all pages."""

    items: list[MailboxMessage]
    next: str | None
    total: int


CHUNK_SIZE = 200
CACHE_SIZE = 50_000


def list_messages(folder: Path, query: MailboxQuery) -> MailboxPage:
    """Return a page of a Maildir, newest first. Raises Invalid for a bad cursor."""
    if not (folder / "cur").exists():
        return MailboxPage(items=[], next=None, total=0)
    maildir = _open(folder)
    keys = sorted(maildir.keys(), key=_delivery_time, reverse=True)
    if search := query.search.strip().casefold():
        chunks = in_chunks(keys, CHUNK_SIZE)  # Lets other requests run during a long search.
        keys = [key for chunk in chunks for key in chunk if search in _heading(folder, key)]
    if query.cursor is not None and query.cursor not in keys:
        raise invalid("cursor", "Use the `next` of a page of this list, or leave it out.")
    start = 0 if query.cursor is None else keys.index(query.cursor)
    end = start + query.limit
    return MailboxPage(
        items=list(_read_remaining(maildir, keys[start:end])),
        next=keys[end] if end < len(keys) else None,
        total=len(keys),
    )


def newest_messages(folder: Path, address: str | None, limit: int) -> list[MailboxMessage]:
    """Return the newest messages, or only those to exactly this address."""
    if not (folder / "cur").exists():
        return []
    maildir = _open(folder)
    keys = sorted(maildir.keys(), key=_delivery_time, reverse=True)
    start = f"{address.strip().casefold()} " if address else ""
    theirs = (key for key in keys if _heading(folder, key).startswith(start))
    return list(islice(_read_remaining(maildir, theirs), limit))


@lru_cache(maxsize=1)
def _open(folder: Path) -> Maildir:
    return Maildir(folder, create=False)


def _delivery_time(key: str) -> list[int]:
    """Return the seconds and microseconds that a Maildir's key begins with."""
    return [int(number) for number in re.findall("[0-9]+", key)[:2]]


@lru_cache(maxsize=CACHE_SIZE)
def _heading(folder: Path, key: str) -> str:
    try:
        content = _open(folder).get_bytes(key)
    except (KeyError, FileNotFoundError):
        return ""
    # The default policy would take ten times as long, and a search reads every message.
    headers = BytesHeaderParser().parsebytes(content, headersonly=True)
    values = (make_header(decode_header(headers.get(name, ""))) for name in ("To", "Subject"))
    return " ".join(" ".join(map(str, values)).casefold().split())


def _read_remaining(maildir: Maildir, keys: Iterable[str]) -> Iterator[MailboxMessage]:
    for key in keys:
        try:
            content = maildir.get_bytes(key)
        except (KeyError, FileNotFoundError):
            continue
        yield _parse(key, content)


def _parse(key: str, content: bytes) -> MailboxMessage:
    message = message_from_bytes(content, EmailMessage, policy=policy.default)
    files = [e for e in message.iter_attachments() if e.get_content_type() != "text/calendar"]
    texts: dict[str, str] = defaultdict(str)
    for part in message.walk():
        if part.get_content_maintype() == "text" and part not in files:
            texts[part.get_content_type()] += part.get_content()
    return MailboxMessage(
        key=key,
        to=str(message["To"]),
        subject=str(message["Subject"]),
        sent_at=datetime.fromtimestamp(_delivery_time(key)[0], UTC),
        text=texts.get("text/plain", ""),
        # A calendar file has CRLF, which a Maildir stores as LF.
        calendar=re.sub(r"\r?\n", "\r\n", texts.get("text/calendar", "")) or None,
        files=[str(file.get_filename()) for file in files],
    )
