"""Saves the removals of the data that a restore is about to replace.

They are in an encrypted file in the data folder until a restore has succeeded, so that they survive
a failed one. The file's first line has the `Removals`, and each later line a part of the access
log, which may be too large to hold in memory.
"""

import os
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from typing import Any, NotRequired, TypedDict

import click
from cryptography.fernet import InvalidToken
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.events.feed_table import FeedHead
from infra.security.encryption import Cipher
from samtal.backup.archive import move
from samtal.backup.removals import readings
from samtal.backup.removals.all_kinds import KINDS
from samtal.backup.removals.erasures import ERASURES
from samtal.installation.migrate import open_database
from services.membership.member_details.index_keys import LATEST_KEYS

FILE = "removals"


class Removals(TypedDict):
    """What `save` has read from the replaced data. Times are strings, for JSON."""

    # The history of the replaced data. `created_at` also identifies the installation.
    created_at: str
    backed_up_at: str | None
    restored_at: str | None
    index_keys: str | None
    """The encrypted keys of the blind indexes, or None if nothing was ever indexed."""
    kinds: dict[str, Any]
    """What each kind has read, by its key. A kind whose data was unreadable is left out."""
    log_gaps: NotRequired[readings.Gaps]


def save(settings: Config, taken_at: datetime) -> None:
    """Write the present data's removals to FILE, before a backup from `taken_at` replaces it."""
    cipher = Cipher(settings.secrets.data_keys)
    draft = settings.home / f"{FILE}.new"
    try:
        with open_database(settings, "membership") as database, database.read_only() as session:
            head = session.scalars(select(FeedHead)).one()
            # Keep what a failed restore saved, if Samtal was then started on the empty databases.
            if (settings.home / FILE).exists() and head.created_at > taken_at:
                return
            removals = _read(settings, session, cipher, head, taken_at)
            with draft.open("wb") as file:
                file.write(cipher.encrypt(removals) + b"\n")
                for batch in readings.read(session, taken_at):
                    file.write(cipher.encrypt(batch) + b"\n")
                file.flush()
                os.fsync(file.fileno())
    except click.ClickException as error:
        raise click.ClickException(
            f"Nothing was restored, because the erasures cannot be read ({error.message}): "
            "restore into an empty installation."
        ) from error
    move(draft, settings.home / FILE)


def _read(
    settings: Config, register: Session, cipher: Cipher, head: FeedHead, taken_at: datetime
) -> Removals:
    saved = {ERASURES.key: ERASURES.read(register, cipher)}
    for kind in KINDS:
        if kind is ERASURES:
            continue
        # A damaged database may be the very reason for the restore.
        with (
            suppress(click.ClickException, InvalidToken),
            open_database(settings, kind.service) as database,
            database.read_only() as session,
        ):
            saved[kind.key] = kind.read(session, cipher)
    index_keys = register.scalar(LATEST_KEYS)
    return Removals(
        created_at=head.created_at.isoformat(),
        backed_up_at=head.backed_up_at.isoformat() if head.backed_up_at else None,
        restored_at=head.restored_at.isoformat() if head.restored_at else None,
        index_keys=index_keys.decode() if index_keys else None,
        kinds=saved,
        log_gaps=readings.read_gaps(register, taken_at),
    )


def load(settings: Config) -> Removals | None:
    path = settings.home / FILE
    try:
        with path.open("rb") as file:
            removals = Cipher(settings.secrets.data_keys).decrypt_as(Removals, file.readline())
    except FileNotFoundError:
        return None
    except InvalidToken as error:
        raise click.ClickException(
            f"The data key does not decrypt {path}: use the keys of the last attempt, or delete it."
        ) from error
    # A file of format 2 has the kinds, and the parts of the erasures, among its own keys.
    removals.setdefault("kinds", {**removals, ERASURES.key: dict(removals)})
    return removals


def load_readings(settings: Config) -> Iterator[readings.Batch]:
    cipher = Cipher(settings.secrets.data_keys)
    with (settings.home / FILE).open("rb") as file:
        file.readline()
        for line in file:
            yield cipher.decrypt_as(readings.Batch, line)
