"""Invitations and mailings to prospects, and their withdrawal."""

from typing import Any
from uuid import uuid4

import pytest
from marshmallow import ValidationError
from sqlalchemy.orm import Session

from infra.domain.correspondence.recipients import AudienceRequest
from infra.errors import Invalid
from infra.security.caller import Caller
from services.mail.choices.unsubscribe_links import unsubscribe
from services.mail.mailings.invitations import new_invitation
from services.mail.mailings.missed import count_letters, read_paper_copy
from services.mail.mailings.schemas import InvitationRequest
from services.mail.members.changes import merge_joined_prospects
from services.mail.messages.models import new_message
from services.mail.sending.preparation import prepare_messages
from tests.mail.factories import published_data, stored_message, stored_token
from tests.mail.office import TREE, FakeLookups, Office, activity
from tests.servers.smtp import SmtpServer

pytestmark = pytest.mark.slow

AUDIENCE = {"units": ["1280"], "member_list": "prospects"}


def invite(office: Office) -> None:
    about = {"source": "campaign", "about_id": office.others.details.id, "unit": "1280"}
    audience = AudienceRequest(units=["1280"], member_list="prospects")
    with office.database.transaction() as session:
        session.add(new_message(audience, id=uuid4(), kind="activity", **about))
    prepare_messages(office.database, office.others)


def test_invitation_links_to_public_page_and_withdrawal(office: Office, smtp: SmtpServer) -> None:
    prospect = office.person(first_name=None, invitation_token="0a1b")
    invite(office)
    office.send()
    (received,) = smtp.received(prospect.email)
    link = f"https://samtal.party.example/mot-oss/1280/{office.others.details.id}#i=0a1b"
    assert f"Anmäl dig här: {link}" in received.text
    assert "få dina uppgifter raderade" in received.text


@pytest.mark.parametrize(("is_formal", "word"), [(False, "Inbjudan"), (True, "Kallelse")])
def test_meeting_that_decides_gets_a_notice(
    office: Office, smtp: SmtpServer, is_formal: bool, word: str
) -> None:
    office.others.details = activity(is_formal=is_formal)
    office.others.contacts["1280"] = "malmo@party.example"
    person = office.person(first_name=None)
    invite(office)
    office.send()
    (received,) = smtp.received(person.email)
    assert received.subject == f"{word}: {office.others.details.title}"
    assert ("Kan du inte komma? Svara" in received.text) == is_formal


@pytest.mark.parametrize("has_left", [False, True])
def test_invitation_names_a_leader_who_is_still_a_member(
    office: Office, smtp: SmtpServer, has_left: bool
) -> None:
    leader_id = uuid4()
    office.others.details = activity(leader_id=leader_id)
    office.others.gone = {leader_id} if has_left else set()
    person = office.person(first_name=None)
    invite(office)
    office.send()
    (received,) = smtp.received(person.email)
    assert ("Ledare: Rut Provlind, Riksdagsledamot" in received.text) != has_left


def test_prospect_who_left_the_list_gets_nothing(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    prospect = office.person(first_name=None)
    invite(office)
    monkeypatch.setattr(office.others, "remaining", lambda *_: {})
    office.send()
    assert office.state_of(prospect) == ("suppressed", "left_unit")


def test_invitation_stops_when_the_activity_is_closed(office: Office) -> None:
    prospect = office.person(first_name=None)
    invite(office)
    office.others.details = activity(open=False)
    office.send()
    assert office.state_of(prospect) == ("suppressed", "outdated")


@pytest.mark.parametrize(("kind", "is_open"), [("activity", False), ("course", True)])
def test_prospects_are_invited_only_to_open_activities(kind: Any, is_open: bool) -> None:
    lookups: Any = FakeLookups(details=activity(open=is_open))
    request = InvitationRequest(unit="1280", member_list="prospects", kind=kind, about_id=uuid4())
    with pytest.raises(Invalid, match="open activity"):
        new_invitation(lookups, TREE, Caller("test", frozenset(), "1280", 0), request)


def test_prospects_have_no_roles() -> None:
    with pytest.raises(ValidationError, match="Leave this out"):
        InvitationRequest(
            unit="1280", member_list="prospects", role="chair", kind="activity", about_id=uuid4()
        )


def test_prospects_get_no_letters(office: Office) -> None:
    with office.database.transaction() as session:
        message = stored_message(session, unit="1280", audience=AUDIENCE)
    assert count_letters(message, {("suppressed", "bounced_before"): 1}) == 0
    assert read_paper_copy(office.database, office.others, message.id) is None


@pytest.mark.parametrize("has_joined", [False, True])
def test_one_click_withdraws_consent_until_joining(session: Session, has_joined: bool) -> None:
    prospect_id = uuid4()
    token = stored_token(session, prospect_id, stored_message(session, audience=AUDIENCE))
    merge_joined_prospects(session, {prospect_id: uuid4()} if has_joined else {})
    choices = unsubscribe(session, token)
    assert (choices.mailings, choices.invitations) == (False, has_joined)
    withdrawn = [each["prospect_id"] for each in published_data(session, "consent_withdrawn")]
    assert withdrawn == ([] if has_joined else [str(prospect_id)])
