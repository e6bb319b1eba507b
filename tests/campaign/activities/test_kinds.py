"""The party-wide list of activity kinds."""

from dataclasses import replace

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.programme.current import PROGRAMME
from infra.validation.query_strings import Paging
from services.campaign.activities.kinds import ActivityKindRequest, add_kind, list_kinds
from tests.campaign.factories.activities import NOW, make_activity
from tests.campaign.factories.outbox import published_events

pytestmark = pytest.mark.frozen(now=NOW)


def test_new_activity_can_use_a_custom_kind(session: Session) -> None:
    added = ActivityKindRequest(word="book_circle", label="Bokcirkel")

    assert add_kind(session, added).is_new
    assert not add_kind(session, added).is_new
    assert make_activity(session, kind="book_circle").kind == "book_circle"
    assert published_events(session)[0][1]["kind"] == "book_circle"
    with pytest.raises(Conflict):
        add_kind(session, replace(added, label="Läsecirkel"))


def test_programme_kinds_are_listed_in_pages(session: Session) -> None:
    add_kind(session, ActivityKindRequest(word="book_circle", label="Bokcirkel"))

    first = list_kinds(session, Paging(limit=5, cursor=None))
    rest = list_kinds(session, Paging(limit=100, cursor=first.next))

    words = [kind.word for kind in (*first.items, *rest.items)]
    assert words == sorted([*PROGRAMME.activity_kinds, "book_circle"])
    assert len(first.items) == 5
    assert rest.next is None
