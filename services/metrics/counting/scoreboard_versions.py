"""Records which scoreboards a transaction changes, so that every replica can cache the others.

A scoreboard is the data behind a unit's goal board. Code that writes anything that a scoreboard
shows must call `note_changed`, unless it also gives the unit tree a new version, as a rebuild does.
"""

import secrets

from sqlalchemy import BigInteger, String, event
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, upsert_all
from infra.database.engine import WriteSession

ALL_UNITS = "*"
CHANGED_SCOREBOARDS = "changed_scoreboards"


class ScoreboardVersion(Base):
    """A scoreboard's version. It is random, since a counter would repeat itself after a restore."""

    __tablename__ = "scoreboard_version"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    version: Mapped[int] = mapped_column(BigInteger)


def note_changed(session: Session, *units: str) -> None:
    """Give these units' scoreboards a new version when the transaction commits."""
    session.info.setdefault(CHANGED_SCOREBOARDS, set()).update(units)


@event.listens_for(WriteSession, "before_commit")
def _store_versions(session: Session) -> None:
    # Nearly all transactions share the party's row. They lock it last, so they cannot deadlock.
    if CHANGED_SCOREBOARDS in session.info and not session.in_nested_transaction():
        version = secrets.randbits(48)
        rows = [{"unit": unit, "version": version} for unit in session.info[CHANGED_SCOREBOARDS]]
        upsert_all(session, ScoreboardVersion, rows, overwrite=["version"])
