from typing import get_args, get_type_hints
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from services.mail.choices.models import CHOICES, MAIL_CHOICES
from services.mail.choices.queries import unsubscribed
from services.mail.messages.kinds import KINDS
from services.mail.unsubscribe.schemas import ChoicesRequest, ChoicesResponse
from services.mail.unsubscribe.use_cases import unsubscribe, update_choices
from tests.mail.stored import published_data, stored_key

ASA, BO = uuid4(), uuid4()


@pytest.mark.parametrize(
    ("kind", "off"), [("course", ["invitations"]), ("reminder", ["reminders"]), ("welcome", [])]
)
def test_one_click_turns_off_only_its_own_group(
    session: Session, kind: str, off: list[str]
) -> None:
    stored_key(session, BO, kind)
    key = stored_key(session, ASA, kind)
    assert unsubscribe(session, key) == unsubscribe(session, key)
    people = {name: unsubscribed(session, name, [ASA, BO]) for name in CHOICES}
    assert people == {name: {ASA} if name in off else set() for name in CHOICES}


def test_only_changes_of_calls_are_published(session: Session) -> None:
    key = stored_key(session, ASA)
    for calls in (True, False, False, True):
        choices = update_choices(session, ChoicesRequest(key=key, calls=calls, mailings=False))
    assert (choices.calls, choices.mailings, choices.reminders) == (True, False, True)
    assert published_data(session, "call_choice_changed") == [
        {"person_id": str(ASA), "do_not_call": True, "version": 1},
        {"person_id": str(ASA), "do_not_call": False, "version": 2},
    ]


def test_schemas_name_every_choice() -> None:
    fields = get_type_hints(ChoicesResponse)
    assert set(fields) == {"group", *CHOICES}
    assert set(get_type_hints(ChoicesRequest)) == {"key", *CHOICES}
    assert get_args(get_args(fields["group"])[0]) == MAIL_CHOICES
    assert {kind.choice for kind in KINDS.values()} == {None, *MAIL_CHOICES}
