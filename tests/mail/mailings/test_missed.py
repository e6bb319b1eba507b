"""Who did not get a message, and sending it again to them only."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import update

from infra.core.errors import Conflict
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.validation.query_strings import Paging
from services.mail.mailings.letters import read_paper_copy
from services.mail.mailings.missed import list_missed, resend
from services.mail.messages.models import Message
from services.mail.preferences.preferences import save_preferences
from services.mail.sending.transports import Outcome
from tests.mail.factories import stored_delivery, stored_message
from tests.mail.harness import MailHarness, activity
from tests.servers.smtp import SmtpServer

OUTCOMES = {
    None: "sent",
    "interrupted": "unknown",
    "no_such_address": "bounced",
    "no_address": "suppressed",
    "bounced_before": "suppressed",
    "unsubscribed": "suppressed",
    "not_member": "suppressed",
    "expired": "failed",
}


def sent_long_ago(
    mail_harness: MailHarness, **fields: Any
) -> tuple[Message, dict[str | None, UUID]]:
    """Store a message, and return it with the member who has each reason."""
    ids = {reason: mail_harness.person().person_id for reason in OUTCOMES}
    mail_harness.lookups.bounced.add(ids["bounced_before"])
    mail_harness.lookups.gone.add(ids["not_member"])
    values = {"unit": "1280", "subject": "Nytt", "text": "Hej", "audience": {"units": ["1280"]}}
    with mail_harness.database.transaction() as session:
        due_at = clock.now() - timedelta(days=10)
        message = stored_message(session, due_at=due_at, **values | fields)
        for reason, state in OUTCOMES.items():
            stored_delivery(session, message, ids[reason], state=state, reason=reason)
        save_preferences(session, ids["unsubscribed"], {"mailings": False})
    return message, ids


def test_list_has_reasons_but_no_former_members(mail_harness: MailHarness) -> None:
    message, ids = sent_long_ago(mail_harness)
    first = list_missed(mail_harness.database, mail_harness.lookups, message, Paging(limit=4))
    second = list_missed(
        mail_harness.database, mail_harness.lookups, message, Paging(cursor=first.next)
    )
    listed = {
        missed_member.reason: missed_member.id for missed_member in (*first.items, *second.items)
    }
    assert listed == {key: ids[key] for key in ids if key not in (None, "not_member")}


@pytest.mark.parametrize("kind", ["consultation", "panel"])
def test_question_has_no_list_and_no_letters(mail_harness: MailHarness, kind: str) -> None:
    message, _ = sent_long_ago(mail_harness, kind=kind)
    with pytest.raises(Conflict, match="secret"):
        list_missed(mail_harness.database, mail_harness.lookups, message, Paging())
    assert read_paper_copy(mail_harness.database, mail_harness.lookups, message.id) is None


@pytest.mark.parametrize("is_stopped", [False, True])
def test_resend_reaches_only_the_missed_once(
    mail_harness: MailHarness, smtp: SmtpServer, is_stopped: bool
) -> None:
    message, ids = sent_long_ago(mail_harness, stopped_at=clock.now() if is_stopped else None)
    counts = [resend(mail_harness.database, mail_harness.lookups, message) for _ in range(2)]
    mail_harness.send()
    assert counts == [3, 0]
    assert resend(mail_harness.database, mail_harness.lookups, message) == 0
    copies = {key: len(smtp.received(mail_harness.lookups.people[ids[key]].email)) for key in ids}
    expected = dict.fromkeys(("no_such_address", "no_address", "expired"), 1)
    assert copies == dict.fromkeys(ids, 0) | expected


def test_resend_does_not_revive_deliveries_from_before_a_restore(mail_harness: MailHarness) -> None:
    message, _ = sent_long_ago(mail_harness)
    maybe_sent = mail_harness.person()
    with mail_harness.database.transaction() as session:
        stored_delivery(session, message, maybe_sent.person_id, state="waiting")
        session.execute(update(FeedHead).values(restored_at=clock.now()))
    resend(mail_harness.database, mail_harness.lookups, message)
    mail_harness.send()
    assert mail_harness.state_of(maybe_sent) == Outcome("unknown", "restored")


def test_letters_need_address_fault_and_coming_activity(mail_harness: MailHarness) -> None:
    about = {"source": "campaign", "about_id": mail_harness.lookups.details.id}
    message, ids = sent_long_ago(mail_harness, kind="activity", **about)
    copy = read_paper_copy(mail_harness.database, mail_harness.lookups, message.id)
    faults = ("no_such_address", "no_address", "bounced_before")
    assert {*copy.member_ids} == {ids[fault] for fault in faults}
    assert "Var: Folkets hus" in copy.details
    assert "video.example" not in copy.details
    mail_harness.lookups.details = activity(is_cancelled=True)
    assert read_paper_copy(mail_harness.database, mail_harness.lookups, message.id) is None


def test_board_message_skips_member_who_left_the_role(mail_harness: MailHarness) -> None:
    leaver = mail_harness.person(unit="1281")
    stayer = mail_harness.person(unit="1281")
    mail_harness.lookups.still_in_audience = lambda audience, ids: {stayer.person_id: True}
    with mail_harness.database.transaction() as session:
        audience = {"units": ["1280"], "member_list": "board"}
        message = stored_message(session, unit="1280", subject="A", text="B", audience=audience)
        for person in (leaver, stayer):
            stored_delivery(session, message, person.person_id, state="waiting")
    mail_harness.send()
    assert mail_harness.state_of(leaver) == Outcome("suppressed", "left_unit")
    assert mail_harness.state_of(stayer) == Outcome("sent")


@pytest.mark.parametrize("change", ["is_over", "is_cancelled"])
def test_outdated_invitation_cannot_be_sent_again(mail_harness: MailHarness, change: str) -> None:
    message, _ = sent_long_ago(mail_harness, kind="activity", source="campaign", about_id=uuid4())
    mail_harness.lookups.details = activity(**{change: True})
    with pytest.raises(Conflict, match="over or cancelled"):
        resend(mail_harness.database, mail_harness.lookups, message)


def test_letters_skip_member_who_left_the_list(mail_harness: MailHarness) -> None:
    message, ids = sent_long_ago(mail_harness)
    mail_harness.lookups.gone.add(ids["no_address"])
    copy = read_paper_copy(mail_harness.database, mail_harness.lookups, message.id)
    assert {*copy.member_ids} == {ids["no_such_address"], ids["bounced_before"]}
