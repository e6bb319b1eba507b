"""A revision changes with what a response shows of a row, and with nothing else."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta, timezone
from typing import Any

from sqlalchemy import MetaData
from sqlalchemy.orm import Mapped, mapped_column

from infra.domain.revisions import Revisable, derive_revision

NOON = datetime(2026, 5, 1, 12, tzinfo=UTC)


class Talk(Revisable):
    __tablename__ = "talk"
    metadata = MetaData()

    id: Mapped[int] = mapped_column(primary_key=True)
    starts_at: Mapped[datetime]
    secret: Mapped[str]


@dataclass
class TalkResponse:
    id: int
    starts_at: datetime
    listeners: int
    revision: str


derive_revision(Talk, TalkResponse)


def revision(**changes: Any) -> str:
    return Talk(**{"id": 1, "starts_at": NOON, "secret": "a"} | changes).revision


def test_each_shown_column_changes_the_revision() -> None:
    later = NOON + timedelta(microseconds=1)
    assert len({revision(), revision(id=2), revision(starts_at=later)}) == 3


def test_revision_reveals_no_hidden_column() -> None:
    assert revision(secret="b") == revision()


def test_time_zone_does_not_change_the_revision() -> None:
    assert revision(starts_at=NOON.astimezone(timezone(timedelta(hours=2)))) == revision()
