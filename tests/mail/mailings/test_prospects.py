"""Invitations and mailings to prospects, and their withdrawal."""

from typing import Any
from uuid import uuid4

import pytest
from marshmallow import ValidationError
from sqlalchemy.orm import Session

from infra.contracts.recipients import AudienceRequest
from infra.core.errors import Invalid
from infra.security.caller import Caller
from services.mail.mailings.invitations import new_invitation
from services.mail.mailings.letters import count_letters, read_paper_copy
from services.mail.mailings.schemas import InvitationRequest
from services.mail.members.changes import merge_joined_prospects
from services.mail.messages.models import new_message
from services.mail.sending.preparation import prepare_messages
from services.mail.sending.transports import Outcome
from services.mail.sending.unsubscribe_links import unsubscribe
from tests.mail.factories import published_data, stored_message, stored_token
from tests.mail.harness import TREE, FakeLookups, MailHarness, activity
from tests.servers.smtp import SmtpServer

pytestmark = pytest.mark.slow

AUDIENCE = {"units": ["1280"], "member_list": "prospects"}


def invite(mail_harness: MailHarness) -> None:
    about = {"source": "campaign", "about_id": mail_harness.lookups.details.id, "unit": "1280"}
    audience = AudienceRequest(units=["1280"], member_list="prospects")
    with mail_harness.database.transaction() as session:
        session.add(new_message(audience, id=uuid4(), kind="activity", **about))
    prepare_messages(mail_harness.database, mail_harness.lookups)


def test_invitation_links_to_public_page_and_withdrawal(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    prospect = mail_harness.person(first_name=None, invitation_token="0a1b")
    invite(mail_harness)
    mail_harness.send()
    (received,) = smtp.received(prospect.email)
    link = f"https://samtal.party.example/mot-oss/1280/{mail_harness.lookups.details.id}#i=0a1b"
    assert f"Anmäl dig här: {link}" in received.text
    assert "få dina uppgifter raderade" in received.text


@pytest.mark.parametrize(("is_formal", "word"), [(False, "Inbjudan"), (True, "Kallelse")])
def test_meeting_that_decides_gets_a_notice(
    mail_harness: MailHarness, smtp: SmtpServer, is_formal: bool, word: str
) -> None:
    mail_harness.lookups.details = activity(is_formal=is_formal)
    mail_harness.lookups.contacts["1280"] = "malmo@party.example"
    person = mail_harness.person(first_name=None)
    invite(mail_harness)
    mail_harness.send()
    (received,) = smtp.received(person.email)
    assert received.subject == f"{word}: {mail_harness.lookups.details.title}"
    assert ("Kan du inte komma? Svara" in received.text) == is_formal


@pytest.mark.parametrize("has_left", [False, True])
def test_invitation_names_a_leader_who_is_still_a_member(
    mail_harness: MailHarness, smtp: SmtpServer, has_left: bool
) -> None:
    leader_id = uuid4()
    mail_harness.lookups.details = activity(leader_id=leader_id)
    mail_harness.lookups.gone = {leader_id} if has_left else set()
    person = mail_harness.person(first_name=None)
    invite(mail_harness)
    mail_harness.send()
    (received,) = smtp.received(person.email)
    assert ("Ledare: Rut Provlind, Riksdagsledamot" in received.text) != has_left


def test_prospect_who_left_the_list_gets_nothing(
    mail_harness: MailHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    prospect = mail_harness.person(first_name=None)
    invite(mail_harness)
    monkeypatch.setattr(mail_harness.lookups, "still_in_audience", lambda *_: {})
    mail_harness.send()
    assert mail_harness.state_of(prospect) == Outcome("suppressed", "left_unit")


def test_invitation_stops_when_the_activity_is_closed(mail_harness: MailHarness) -> None:
    prospect = mail_harness.person(first_name=None)
    invite(mail_harness)
    mail_harness.lookups.details = activity(open=False)
    mail_harness.send()
    assert mail_harness.state_of(prospect) == Outcome("suppressed", "outdated")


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


def test_prospects_get_no_letters(mail_harness: MailHarness) -> None:
    with mail_harness.database.transaction() as session:
        message = stored_message(session, unit="1280", audience=AUDIENCE)
    assert count_letters(message, {("suppressed", "bounced_before"): 1}) == 0
    assert read_paper_copy(mail_harness.database, mail_harness.lookups, message.id) is None


@pytest.mark.parametrize("has_joined", [False, True])
def test_one_click_withdraws_consent_until_joining(session: Session, has_joined: bool) -> None:
    prospect_id = uuid4()
    token = stored_token(session, prospect_id, stored_message(session, audience=AUDIENCE))
    merge_joined_prospects(session, {prospect_id: uuid4()} if has_joined else {})
    choices = unsubscribe(session, token)
    assert choices.mailings is False
    assert choices.invitations == has_joined
    withdrawn = [event["prospect_id"] for event in published_data(session, "consent_withdrawn")]
    assert withdrawn == ([] if has_joined else [str(prospect_id)])


def test_repeated_click_withdraws_consent_once(session: Session) -> None:
    token = stored_token(session, uuid4(), stored_message(session, audience=AUDIENCE))
    first_answer = unsubscribe(session, token)
    assert unsubscribe(session, token) == first_answer
    assert len(published_data(session, "consent_withdrawn")) == 1
