"""Who did not get a message, and sending it again to them only."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import update

from infra import clock
from infra.errors import Conflict
from infra.events.feed_table import FeedHead
from infra.validation.query_strings import Paging
from services.mail.choices.preferences import save_choices
from services.mail.mailings.missed import list_missed, read_paper_copy, resend
from services.mail.messages.models import Message
from tests.mail.factories import stored_delivery, stored_message
from tests.mail.office import Office, activity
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


def sent_long_ago(office: Office, **fields: Any) -> tuple[Message, dict[str | None, UUID]]:
    """Store a message, and return it with the member who has each reason."""
    ids = {reason: office.person().person_id for reason in OUTCOMES}
    office.others.bounced.add(ids["bounced_before"])
    office.others.gone.add(ids["not_member"])
    values = {"unit": "1280", "subject": "Nytt", "text": "Hej", "audience": {"units": ["1280"]}}
    with office.database.transaction() as session:
        due_at = clock.now() - timedelta(days=10)
        message = stored_message(session, due_at=due_at, **values | fields)
        for reason, state in OUTCOMES.items():
            stored_delivery(session, message, ids[reason], state=state, reason=reason)
        save_choices(session, ids["unsubscribed"], {"mailings": False})
    return message, ids


def test_list_has_reasons_but_no_former_members(office: Office) -> None:
    message, ids = sent_long_ago(office)
    first = list_missed(office.database, office.others, message, Paging(limit=4))
    second = list_missed(office.database, office.others, message, Paging(cursor=first.next))
    listed = {each.reason: each.id for each in (*first.items, *second.items)}
    assert listed == {key: ids[key] for key in ids if key not in (None, "not_member")}


@pytest.mark.parametrize("kind", ["consultation", "panel"])
def test_question_has_no_list_and_no_letters(office: Office, kind: str) -> None:
    message, _ = sent_long_ago(office, kind=kind)
    with pytest.raises(Conflict, match="secret"):
        list_missed(office.database, office.others, message, Paging())
    assert read_paper_copy(office.database, office.others, message.id) is None


@pytest.mark.parametrize("is_stopped", [False, True])
def test_resend_reaches_only_the_missed_once(
    office: Office, smtp: SmtpServer, is_stopped: bool
) -> None:
    message, ids = sent_long_ago(office, stopped_at=clock.now() if is_stopped else None)
    counts = [resend(office.database, office.others, message) for _ in range(2)]
    office.send()
    assert [*counts, resend(office.database, office.others, message)] == [3, 0, 0]
    copies = {key: len(smtp.received(office.others.people[ids[key]].email)) for key in ids}
    expected = dict.fromkeys(("no_such_address", "no_address", "expired"), 1)
    assert copies == dict.fromkeys(ids, 0) | expected


def test_resend_does_not_revive_deliveries_from_before_a_restore(office: Office) -> None:
    message, _ = sent_long_ago(office)
    maybe_sent = office.person()
    with office.database.transaction() as session:
        stored_delivery(session, message, maybe_sent.person_id, state="waiting")
        session.execute(update(FeedHead).values(restored_at=clock.now()))
    resend(office.database, office.others, message)
    office.send()
    assert office.state_of(maybe_sent) == ("unknown", "restored")


def test_letters_need_address_fault_and_coming_activity(office: Office) -> None:
    about = {"source": "campaign", "about_id": office.others.details.id}
    message, ids = sent_long_ago(office, kind="activity", **about)
    copy = read_paper_copy(office.database, office.others, message.id)
    faults = ("no_such_address", "no_address", "bounced_before")
    assert {*copy.member_ids} == {ids[each] for each in faults}
    assert "Var: Folkets hus" in copy.details
    assert "video.example" not in copy.details
    office.others.details = activity(is_cancelled=True)
    assert read_paper_copy(office.database, office.others, message.id) is None


def test_board_message_skips_member_who_left_the_role(office: Office) -> None:
    leaver = office.person(unit="1281")
    stayer = office.person(unit="1281")
    office.others.remaining = lambda audience, ids: {stayer.person_id: True}
    with office.database.transaction() as session:
        audience = {"units": ["1280"], "member_list": "board"}
        message = stored_message(session, unit="1280", subject="A", text="B", audience=audience)
        for each in (leaver, stayer):
            stored_delivery(session, message, each.person_id, state="waiting")
    office.send()
    assert office.state_of(leaver) == ("suppressed", "left_unit")
    assert office.state_of(stayer) == ("sent", None)


@pytest.mark.parametrize("change", ["is_over", "is_cancelled"])
def test_outdated_invitation_cannot_be_sent_again(office: Office, change: str) -> None:
    message, _ = sent_long_ago(office, kind="activity", source="campaign", about_id=uuid4())
    office.others.details = activity(**{change: True})
    with pytest.raises(Conflict, match="over or cancelled"):
        resend(office.database, office.others, message)


def test_letters_skip_member_who_left_the_list(office: Office) -> None:
    message, ids = sent_long_ago(office)
    office.others.gone.add(ids["no_address"])
    copy = read_paper_copy(office.database, office.others, message.id)
    assert {*copy.member_ids} == {ids["no_such_address"], ids["bounced_before"]}
