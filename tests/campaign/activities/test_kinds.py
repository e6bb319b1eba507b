"""The party-wide list of activity kinds."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Conflict
from infra.validation.query_strings import Paging
from services.campaign.activities.kinds import add_kind, list_kinds
from services.campaign.activities.schemas import ActivityKindRequest
from tests.campaign.activities.sample_activities import (
    NOW,
    embedded,
    plan,
    published,
)


@pytest.fixture
def session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    database = embedded(tmp_path)
    monkeypatch.setattr(clock, "now", lambda: NOW)
    with database.transaction() as session:
        yield session
    database.close()


def test_added_kind_can_be_used_for_new_activities(session: Session) -> None:
    added = ActivityKindRequest(word="book_circle", label="Bokcirkel")

    assert add_kind(session, added)[1]
    assert not add_kind(session, added)[1]
    assert plan(session, kind="book_circle").kind == "book_circle"
    assert published(session)[0][1]["kind"] == "book_circle"
    with pytest.raises(Conflict):
        add_kind(session, replace(added, label="Läsecirkel"))


def test_kind_list_is_seeded_with_default_kinds(session: Session) -> None:
    kinds = list_kinds(session, Paging(limit=100, cursor=None)).items

    assert len(kinds) == 18
    assert kinds[0].word == "argument_training"
