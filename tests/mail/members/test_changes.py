from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import Mock
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.domain.organisation.merges import MergeData
from infra.events.event import Event
from infra.localisation import clock
from services.mail.members.changes import ErasedData, merge_joined_prospects
from services.mail.members.entrypoints import MemberEntrypoints
from services.mail.messages.deliveries import Delivery
from services.mail.preferences.preferences import (
    MAIL_CHOICES,
    Choice,
    MergedPerson,
    OptOutData,
    read_preferences,
    save_preferences,
)
from services.mail.sending.unsubscribe_links import get_preferences, unsubscribe
from tests.mail.factories import (
    membership_event,
    published_data,
    stored_delivery,
    stored_message,
    stored_token,
)

ASA, DUPLICATE, PROSPECT, BO = (uuid4() for _ in range(4))


def merged(member_id: UUID, into_id: UUID) -> Event[Any]:
    return membership_event("member_merged", MergeData(member_id=member_id, into_id=into_id))


def unmerged(member_id: UUID, into_id: UUID) -> Event[Any]:
    return membership_event(
        "merge_voided", MergeData(member_id=member_id, into_id=into_id, revision=1)
    )


def erased(member_id: UUID) -> Event[Any]:
    return membership_event("member_erased", ErasedData(member_id=member_id))


def handle(session: Session, *events: Event[Any]) -> None:
    with TemporaryDirectory() as home:
        service = Mock(settings=Mock(home=Path(home)))
        MemberEntrypoints.merge_and_erase_members(service, session, list(events))


def turned_off(session: Session, person_id: UUID) -> set[str]:
    return {name for name, wanted in read_preferences(session, person_id).items() if not wanted}


def test_merge_keeps_opt_outs_of_both_members(session: Session) -> None:
    save_preferences(session, ASA, {"questions": False})
    save_preferences(session, DUPLICATE, {"questions": False, "calls": False})
    save_preferences(session, DUPLICATE, {"questions": True})
    handle(session, merged(DUPLICATE, ASA))
    assert turned_off(session, ASA) == {"questions", "calls"}
    change = {"person_id": str(ASA), "do_not_call": True, "version": 1}
    assert published_data(session, "call_choice_changed")[-1] == change


def test_voided_merge_removes_only_the_opt_outs_that_it_copied(session: Session) -> None:
    save_preferences(session, ASA, {"questions": False})
    save_preferences(session, BO, {"week": False})
    save_preferences(
        session, DUPLICATE, dict.fromkeys(("questions", "calls", "week", "mailings"), False)
    )
    handle(session, merged(DUPLICATE, ASA), merged(BO, ASA))
    save_preferences(session, ASA, {"mailings": False})

    handle(session, unmerged(DUPLICATE, ASA))

    assert turned_off(session, ASA) == {"questions", "week", "mailings"}
    assert not published_data(session, "call_choice_changed")[-1]["do_not_call"]


def test_voided_merge_does_not_override_a_late_opt_out(session: Session) -> None:
    opt_out = OptOutData(member_id=ASA, channel="calls", recorded_at=clock.now())
    save_preferences(session, DUPLICATE, {"calls": False})
    handle(session, merged(DUPLICATE, ASA))

    handle(session, membership_event("opt_out_recorded", opt_out), unmerged(DUPLICATE, ASA))

    assert turned_off(session, ASA) == {"calls"}


def test_voided_merge_keeps_own_opt_out_that_the_duplicate_repeated(session: Session) -> None:
    save_preferences(session, ASA, {"calls": False})
    handle(session, merged(DUPLICATE, ASA))
    opt_out = OptOutData(member_id=DUPLICATE, channel="calls", recorded_at=clock.now())
    handle(session, membership_event("opt_out_recorded", opt_out))

    handle(session, unmerged(DUPLICATE, ASA))

    assert turned_off(session, ASA) == {"calls"}


def test_recorded_opt_out_follows_merge_and_keeps_later_choice(session: Session) -> None:
    opt_outs = [
        membership_event(
            "opt_out_recorded",
            OptOutData(member_id=DUPLICATE, channel=channel, recorded_at=clock.now()),
        )
        for channel in ("mail", "calls")
    ]
    handle(session, *opt_outs, merged(DUPLICATE, ASA))
    assert turned_off(session, ASA) == {*MAIL_CHOICES, "calls"}
    assert published_data(session, "call_choice_changed")[-1]["do_not_call"]

    save_preferences(session, ASA, {"mailings": True})
    handle(session, *opt_outs)
    assert "mailings" not in turned_off(session, ASA)


def test_second_event_of_merge_keeps_later_choice(session: Session) -> None:
    save_preferences(session, DUPLICATE, {"mailings": False})
    handle(session, merged(DUPLICATE, ASA))
    save_preferences(session, ASA, {"mailings": True})
    handle(session, merged(DUPLICATE, ASA))
    assert turned_off(session, ASA) == set()


def test_old_link_follows_merge_until_it_is_voided(session: Session) -> None:
    mailing = stored_message(session)
    stored_token(session, ASA, mailing)
    tokens = stored_token(session, DUPLICATE, mailing), stored_token(session, DUPLICATE, "reminder")
    handle(session, merged(DUPLICATE, ASA))
    unsubscribe(session, tokens[0])
    handle(
        session,
        membership_event("merge_voided", MergeData(member_id=DUPLICATE, into_id=ASA, revision=1)),
    )
    unsubscribe(session, tokens[1])
    assert turned_off(session, ASA) == {"mailings"}
    assert turned_off(session, DUPLICATE) == {"reminders"}


def test_prospect_keeps_choices_and_links_after_joining(session: Session) -> None:
    token = stored_token(session, PROSPECT, "reminder")
    save_preferences(session, PROSPECT, {"calls": False})
    handle(session, merged(DUPLICATE, ASA))
    merge_joined_prospects(session, {PROSPECT: DUPLICATE})
    unsubscribe(session, token)
    assert turned_off(session, ASA) == {"calls", "reminders"}


def test_waiting_participant_mail_moves_to_new_id(session: Session) -> None:
    news, sent = (stored_message(session, "cancelled", about_id=uuid4()) for _ in range(2))
    invitation = stored_message(session, "activity", about_id=uuid4(), audience={"units": ["SE"]})
    for message, person_id in ((news, DUPLICATE), (news, PROSPECT), (invitation, DUPLICATE)):
        stored_delivery(session, message, person_id, state="waiting")
    stored_delivery(session, sent, DUPLICATE)
    handle(session, merged(DUPLICATE, ASA))
    merge_joined_prospects(session, {PROSPECT: BO})
    waiting = select(Delivery.message_id, Delivery.addressee_id).where(Delivery.state == "waiting")
    expected = {(news.id, ASA), (news.id, BO), (invitation.id, DUPLICATE)}
    assert set(map(tuple, session.execute(waiting))) == expected


def test_erasure_covers_earlier_ids_and_keeps_counts(session: Session) -> None:
    tokens = {
        person_id: stored_token(session, person_id) for person_id in (ASA, DUPLICATE, PROSPECT, BO)
    }
    for token in tokens.values():
        unsubscribe(session, token)
    stored_delivery(session, stored_message(session), ASA, state="waiting")
    merge_joined_prospects(session, {PROSPECT: DUPLICATE})
    handle(session, erased(ASA), merged(DUPLICATE, ASA))
    assert session.scalars(select(Choice.person_id)).all() == [BO]
    assert session.scalars(select(MergedPerson)).all() == []
    others = session.scalars(
        select(Delivery).where(Delivery.addressee_id.is_distinct_from(BO))
    ).all()
    assert sorted(delivery.state for delivery in others) == ["sent", "sent", "sent", "suppressed"]
    assert {
        (delivery.addressee_id, delivery.address_id, delivery.token_digest) for delivery in others
    } == {(None,) * 3}
    assert not get_preferences(session, tokens[BO]).mailings
    with pytest.raises(NotFound):
        get_preferences(session, tokens[ASA])


def test_erasure_clears_creator_of_mailing(session: Session) -> None:
    messages = [stored_message(session, creator=creator) for creator in (ASA, BO)]
    handle(session, erased(ASA))
    session.expire_all()
    assert [message.creator for message in messages] == [None, BO]


def test_erasure_removes_id_without_widening_any_audience(session: Session) -> None:
    audiences = [
        {"member_ids": [str(ASA), str(BO)]},
        {"member_ids": [str(ASA)]},
        {"after": str(ASA)},
    ]
    both, alone, paged = (
        stored_message(session, audience=audience, is_prepared=False) for audience in audiences
    )
    handle(session, erased(ASA))
    session.expire_all()
    assert both.audience == {"member_ids": [str(BO)]}
    assert both.is_prepared is False
    assert alone.audience == {"member_ids": []}
    assert alone.is_prepared is True
    assert str(ASA) not in str(paged.audience)
    assert not paged.is_prepared
