from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import AudienceRequest
from infra.localisation import clock
from services.mail.mailings.news import list_news
from services.mail.mailings.use_cases import take_down_message
from services.mail.messages.models import Message, new_message
from tests.mail.harness import TREE


def store(session: Session, filters: dict[str, Any], **changes: Any) -> None:
    values = {"kind": "mailing", "unit": "1280", "subject": "Nytt", "text": "**Kom**"}
    audience = AudienceRequest(units=["1280"], **filters)
    session.add(new_message(audience, id=uuid4(), **{**values, "is_prepared": True, **changes}))
    session.flush()


def test_five_latest_mailings_to_all_are_listed(session: Session) -> None:
    for days in range(6):
        store(session, {}, subject=str(days), due_at=clock.now() - timedelta(days=days))
    news = list_news(session, TREE, ["1280"])
    assert [mailing.subject for mailing in news] == list("01234")
    assert "<strong>Kom</strong>" in news[0].html


@pytest.mark.parametrize(
    ("filters", "changes"),
    [
        ({"member_list": "board"}, {}),
        ({"member_list": "unpaid"}, {}),
        ({"role": "chair"}, {}),
        ({"interest": "skola"}, {}),
        ({"competence": "ekonomi"}, {}),
        ({"member_ids": [uuid4()]}, {}),
        ({}, {"kind": "activity"}),
        ({}, {"unit": "skane"}),
        ({}, {"is_prepared": False}),
        ({}, {"stopped_at": clock.now()}),
    ],
)
def test_narrower_unsent_and_stopped_messages_are_left_out(
    session: Session, filters: dict[str, Any], changes: dict[str, Any]
) -> None:
    store(session, filters, **changes)
    assert list_news(session, TREE, ["1280"]) == []


def test_sent_mailing_can_be_taken_down(session: Session) -> None:
    store(session, {}, files=[{"name": "förtal.pdf", "size": 1}])
    take_down_message(session, session.scalars(select(Message)).one())
    [shown] = list_news(session, TREE, ["1280"])
    assert shown.subject == "Borttaget"
    assert shown.html == ""
    assert shown.file_names == []
