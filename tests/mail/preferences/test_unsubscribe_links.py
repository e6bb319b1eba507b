from typing import Any, get_args, get_type_hints
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from services.mail.preferences.preferences import CHOICES, MAIL_CHOICES, unsubscribed
from services.mail.sending.unsubscribe_links import (
    PreferencesRequest,
    PreferencesResponse,
    unsubscribe,
    update_preferences,
)
from services.mail.texts.kinds import KINDS
from tests.conftest import System
from tests.mail.client import call_without_token
from tests.mail.factories import published_data, stored_token, token_in

ASA = uuid4()
BO = uuid4()


@pytest.mark.parametrize(
    ("kind", "off"), [("course", ["invitations"]), ("reminder", ["reminders"]), ("welcome", [])]
)
def test_one_click_turns_off_only_its_own_group(
    session: Session, kind: str, off: list[str]
) -> None:
    stored_token(session, BO, kind)
    token = stored_token(session, ASA, kind)
    assert unsubscribe(session, token) == unsubscribe(session, token)
    people = {name: unsubscribed(session, name, [ASA, BO]) for name in CHOICES}
    assert people == {name: {ASA} if name in off else set() for name in CHOICES}


def test_only_changes_of_calls_are_published(session: Session) -> None:
    token = stored_token(session, ASA)
    for calls in (True, False, False, True):
        choices = update_preferences(
            session, PreferencesRequest(token=token, calls=calls, mailings=False)
        )
    assert choices.calls is True
    assert choices.mailings is False
    assert choices.reminders is True
    assert published_data(session, "call_choice_changed") == [
        {"person_id": str(ASA), "do_not_call": True, "version": 1},
        {"person_id": str(ASA), "do_not_call": False, "version": 2},
    ]


def test_schemas_name_every_choice() -> None:
    fields = get_type_hints(PreferencesResponse)
    assert set(fields) == {"group", "is_prospect", *CHOICES}
    assert set(get_type_hints(PreferencesRequest)) == {"token", *CHOICES}
    assert get_args(get_args(fields["group"])[0]) == MAIL_CHOICES
    assert {kind.choice for kind in KINDS.values()} == {None, *MAIL_CHOICES}


ONE_CLICK = {"List-Unsubscribe": "One-Click"}
ALL_ON = dict.fromkeys(("reminders", "invitations", "questions", "mailings", "week", "calls"), True)
ALL_ON["is_prospect"] = False


def choices(system: System, token: str) -> Any:
    return call_without_token(system, "POST", "/preferences/lookup", json={"token": token}).json()


@pytest.mark.parametrize(
    "body",
    [{"data": ONE_CLICK}, {"files": {name: (None, value) for name, value in ONE_CLICK.items()}}],
    ids=["form", "multipart"],
)
def test_one_click_needs_only_the_token(embedded: System, body: dict[str, Any]) -> None:
    token = token_in(embedded, uuid4())
    for _ in range(2):
        response = call_without_token(embedded, "POST", f"/unsubscribe?token={token}", **body)
        assert response.status_code == 200
        assert response.cookies.items() == []
    assert choices(embedded, token) == ALL_ON | {"group": "mailings", "mailings": False}
    assert token not in embedded.running["mail"].log.read_text("utf-8")


def test_get_redirects_to_page_and_changes_nothing(embedded: System) -> None:
    token = token_in(embedded, uuid4())
    response = call_without_token(embedded, "GET", f"/unsubscribe?token={token}&utm_source=scanner")
    assert response.status_code == 303
    assert response.headers["Location"] == f"/avregistrera#k={token}"
    assert choices(embedded, token) == ALL_ON | {"group": "mailings"}
    hostile = call_without_token(embedded, "GET", "/unsubscribe?token=%0D%0Aa:%20%C3%A5")
    assert hostile.headers["Location"] == "/avregistrera#k=%0D%0Aa%3A%20%C3%A5"


def test_unknown_token_gets_not_found_with_remedy(embedded: System) -> None:
    for response in (
        call_without_token(embedded, "POST", "/unsubscribe?token=fel", data=ONE_CLICK),
        call_without_token(embedded, "POST", "/preferences/lookup", json={"token": "fel"}),
        call_without_token(
            embedded, "PATCH", "/preferences", json={"token": "fel", "calls": False}
        ),
    ):
        assert response.status_code == 404
        assert "newer message" in response.json()["detail"]
