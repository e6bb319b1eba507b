"""Warns if the key that encrypts people's data is stored in the same folder as that data."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing

from infra.config import Config
from samtal.doctor.finding import Finding
from samtal.keys.data_key import exposure_warning


def findings(settings: Config) -> Iterator[Finding]:
    warning = exposure_warning(settings)
    if warning and _has_people(settings):
        yield Finding(True, "data key location", warning, remark="note")


def _has_people(settings: Config) -> bool:
    uri = f"{(settings.home / 'membership.db').as_uri()}?mode=ro"
    query = "SELECT EXISTS (SELECT 1 FROM member) OR EXISTS (SELECT 1 FROM prospect)"
    try:
        with closing(sqlite3.connect(uri, uri=True)) as database:
            return bool(database.execute(query).fetchone()[0])
    except sqlite3.DatabaseError:
        # Other checks report a missing or damaged database.
        return False
