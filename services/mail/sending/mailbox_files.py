"""Stores and deletes the files of the local mailbox, which is a Maildir.

A file's name has the seconds and microseconds at which it was stored, a random part, and the id of
the member or prospect that it is for: `1799215200.M123.5f1c….for-3f2a…`. Sign-in codes and the
mail to a record, such as an application, name no person, as the service does not know whose they
are. Nor do the files that earlier versions have stored.
"""

import os
import re
from collections.abc import Collection, Iterator
from datetime import datetime, timedelta
from pathlib import Path
from uuid import UUID, uuid4

from infra.core.green_threads import cooperative_yield
from infra.localisation import clock

FOLDERS = ("tmp", "new", "cur")
LIFETIME = timedelta(days=7)

STORED_AT = re.compile(r"(\d+)\.M(\d+)")
"""The start of a file's name. The `mailbox` module of Python names its files in the same way."""

PERSON = re.compile(r"\.for-([0-9a-f]{32})")


def store(mailbox: Path, content: bytes, person_id: UUID | None) -> None:
    """Add a message, so that no reader sees a part of it. Raises OSError."""
    now = clock.now()
    name = f"{int(now.timestamp())}.M{now.microsecond}.{uuid4().hex}"
    if person_id:
        name += f".for-{person_id.hex}"
    draft = mailbox / "tmp" / name
    try:
        with draft.open("xb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
        draft.rename(mailbox / "new" / name)
    finally:
        draft.unlink(missing_ok=True)


def delete_expired(mailbox: Path) -> None:
    cutoff = clock.now() - LIFETIME
    for file in _list_files(mailbox):
        if _is_stored_before(file, cutoff):
            file.unlink(missing_ok=True)


def delete_misdated(mailbox: Path) -> None:
    """Delete the files that a wrong clock has dated far ahead, as they would outlive LIFETIME."""
    limit = clock.now() + clock.MAX_AHEAD
    for file in _list_files(mailbox):
        if not _is_stored_before(file, limit):
            file.unlink(missing_ok=True)


def erase(mailbox: Path, person_ids: Collection[UUID], erased_at: datetime) -> None:
    """Delete the people's files, and the earlier files that name nobody, as any may be theirs."""
    erased = {person_id.hex for person_id in person_ids}
    for file in _list_files(mailbox):
        person = PERSON.search(file.name)
        may_be_theirs = person[1] in erased if person else _is_stored_before(file, erased_at)
        if may_be_theirs:
            file.unlink(missing_ok=True)


def _list_files(mailbox: Path) -> Iterator[Path]:
    for folder in FOLDERS:
        for file in (mailbox / folder).glob("*"):
            cooperative_yield()
            yield file


def _is_stored_before(file: Path, instant: datetime) -> bool:
    """Whether the file is older than `instant`. One whose name has no time counts as old."""
    stored_at = STORED_AT.match(file.name)
    if stored_at is None:
        return True
    return int(stored_at[1]) + int(stored_at[2]) / 1_000_000 < instant.timestamp()
