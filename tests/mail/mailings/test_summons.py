"""The summons to a meeting that takes decisions, from which members cannot opt out."""

from dataclasses import replace
from unittest.mock import Mock
from uuid import uuid4

import pytest

from infra.contracts.occasions import Participants
from infra.contracts.recipients import AudienceCounts, AudienceRequest, MailList, Recipient
from infra.localisation import clock
from infra.security.caller import Caller
from services.mail.mailings.audiences import count_audience
from services.mail.mailings.invitations import new_invitation
from services.mail.mailings.letters import read_paper_copy
from services.mail.mailings.missed import resend
from services.mail.mailings.schemas import InvitationRequest
from services.mail.messages.models import Message
from services.mail.messages.summoned import find_summoned
from services.mail.preferences.preferences import save_preferences
from services.mail.sending.preparation import prepare_messages
from tests.mail.harness import TREE, MailHarness, activity
from tests.servers.smtp import SmtpServer

pytestmark = pytest.mark.slow

SENT = ("sent", None)
UNSUBSCRIBED = ("suppressed", "unsubscribed")


def opted_out(mail_harness: MailHarness) -> Recipient:
    person = mail_harness.person()
    with mail_harness.database.transaction() as session:
        save_preferences(session, person.person_id, {"invitations": False})
    return person


def invite(mail_harness: MailHarness, member_list: MailList = "all", *, is_formal: bool) -> Message:
    lookups = mail_harness.lookups
    database = mail_harness.database
    lookups.details = activity(is_formal=is_formal)
    request = InvitationRequest(
        id=uuid4(),
        unit="1280",
        kind="activity",
        about_id=lookups.details.id,
        member_list=member_list,
    )
    caller = Caller("test", frozenset(), "SE", 0)
    with database.transaction() as session:
        session.add(new_invitation(lookups, TREE, caller, request))
    while prepare_messages(database, lookups):
        pass
    mail_harness.send()
    with database.read_only() as session:
        return session.get_one(Message, request.id)


@pytest.mark.parametrize(
    ("member_list", "is_formal", "outcome"),
    [("all", True, SENT), ("all", False, UNSUBSCRIBED), ("prospects", True, UNSUBSCRIBED)],
)
def test_only_a_summons_to_members_overrides_opt_outs(
    mail_harness: MailHarness, member_list: MailList, is_formal: bool, outcome: tuple[str, str]
) -> None:
    people = opted_out(mail_harness), mail_harness.person(opted_out_at=clock.now())
    invite(mail_harness, member_list, is_formal=is_formal)
    assert [mail_harness.state_of(person) for person in people] == [outcome, outcome]


def test_summons_that_missed_an_opted_out_member_is_printed_and_resent(
    mail_harness: MailHarness, smtp: SmtpServer
) -> None:
    person = opted_out(mail_harness)
    database = mail_harness.database
    lookups = mail_harness.lookups
    lookups.bounced.add(person.person_id)
    message = invite(mail_harness, is_formal=True)
    assert read_paper_copy(database, lookups, message.id).member_ids == [person.person_id]
    lookups.bounced.clear()
    assert resend(database, lookups, message) == 1
    mail_harness.send()
    (received,) = smtp.received(person.email)
    assert "List-Unsubscribe" not in received.email


def test_audience_is_counted_by_the_opt_outs_that_apply(mail_harness: MailHarness) -> None:
    opted_out(mail_harness)
    lookups = Mock(ask=lambda *_: AudienceCounts(reachable=1, no_address=0, bounced_before=0))
    counts = [
        count_audience(mail_harness.database, lookups, AudienceRequest(units=["1280"]), sent_as)
        for sent_as in ("mailing", "invitation", "summons")
    ]
    assert [count["recipients"] for count in counts] == [1, 0, 1]


@pytest.mark.parametrize("kind", ["moved", "cancelled", "on_again"])
@pytest.mark.parametrize("is_later_date", [False, True])
@pytest.mark.parametrize("is_formal", [False, True])
def test_summoned_member_hears_of_a_change_without_having_signed_up(
    mail_harness: MailHarness, smtp: SmtpServer, kind: str, is_later_date: bool, is_formal: bool
) -> None:
    lookups = mail_harness.lookups
    summoned = mail_harness.person()
    invite(mail_harness, is_formal=is_formal)
    newcomer = mail_harness.person()
    first = lookups.details
    earlier_ids = [first.id] if is_later_date else []
    lookups.participants = lambda *_: Participants(seated=[], waiting=[], earlier_ids=earlier_ids)
    changed_id = uuid4() if is_later_date else first.id
    lookups.details = replace(first, id=changed_id, is_cancelled=kind == "cancelled")

    mail_harness.write(kind)
    mail_harness.send()

    texts = [
        mail.email.get_body(("plain",)).get_content() for mail in smtp.received(summoned.email)
    ]
    assert len(texts) == 1 + is_formal
    assert not any("anmälan står kvar" in text or first.link in text for text in texts)
    assert smtp.received(newcomer.email) == []


def test_former_board_member_hears_no_more_of_its_meeting(mail_harness: MailHarness) -> None:
    lookups = mail_harness.lookups
    staying, leaving = mail_harness.person(), mail_harness.person()
    invite(mail_harness, "board", is_formal=True)
    lookups.gone.add(leaving.person_id)

    meeting = replace(lookups.details, board_only=True)
    nobody = Participants(seated=[], waiting=[])
    assert find_summoned(mail_harness.database, lookups, meeting, nobody) == {staying.person_id}
