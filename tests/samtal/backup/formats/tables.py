"""Opens the databases in a stored backup as they are, without restoring or migrating them."""

import sqlite3
from collections import Counter
from contextlib import closing
from pathlib import Path

from samtal.backup import archive
from tests.contract.stored import COUNT, TABLES
from tests.samtal.backup.installation import CIPHER

SHORT_LIVED = {
    "outbox": "events, until they are in the feed",
    "feed_checkpoint": "one row for every thousand events, which a small feed lacks",
    "fact_change": "a job's queue, which it empties within seconds",
    "unchecked_reading": "a job's queue, which it empties within seconds",
    "job_fault": "until the job's next successful run",
    "route_fault": "until the route's next successful request",
    "receipt": "for two days, until a system can no longer repeat its write",
    "receipt_mention": "as the receipt",
    "smtp_relay": "until the relay accepts a message",
    "quota_use": "for one period of the mail quota",
    "code": "for minutes, until a volunteer types it",
    "challenge": "for minutes, until a passkey answers it",
    "sign_in_code": "for minutes, until a member types it",
    "upload": "for less than an hour, while an officer maps a file's columns",
    "upload_piece": "as the upload",
    "sign_in": "while a browser is at the provider of single sign-on",
}
"""The tables that may be empty in a stored backup, each with what it holds or for how long."""


def unpack(backup: Path, home: Path) -> None:
    """Make `home` the data folder that the backup was taken of."""
    with archive.decrypted(backup, CIPHER, home) as file:
        file.extractall(home, [name for name in file.namelist() if name.endswith(".db")])


def empty_lasting_tables(backup: Path, home: Path) -> set[str]:
    """A table that every service has, such as `picture`, needs rows in only one of them."""
    unpack(backup, home)
    rows = Counter[str]()
    for file in home.glob("*.db"):
        with closing(sqlite3.connect(file)) as database:
            for [name] in database.execute(TABLES["embedded"]).fetchall():
                rows[name] += database.execute(COUNT.format(name=name)).fetchone()[0]
    assert rows, "The backup has no tables."
    return {name for name, count in rows.items() if not count} - SHORT_LIVED.keys()
