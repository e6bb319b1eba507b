"""A guest withdraws with the link in their mail."""

from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound
from services.campaign.activities.guest_links import (
    create_guest_paths,
    get_guest_signup,
    withdraw_guest_signup,
)
from services.campaign.activities.models import Activity
from services.campaign.activities.signups.public_signups import sign_up_prospect
from services.campaign.activities.signups.schemas import SignupRequest
from services.campaign.activities.signups.use_cases import cancel_signup, count_signups, sign_up
from services.campaign.members.changes import move_prospect_records
from tests.campaign.activities.participants import CIPHER, GUEST, guest_token
from tests.campaign.factories.activities import NOW, make_activity
from tests.campaign.factories.organisation import ANNA

pytestmark = pytest.mark.frozen(now=NOW)


def test_withdrawal_passes_the_seat_on(session: Session) -> None:
    activity = make_activity(session, capacity=1)
    sign_up(session, activity, SignupRequest(prospect_id=GUEST))
    sign_up(session, activity, SignupRequest(member_id=ANNA))
    token = guest_token(session, activity)
    assert [*create_guest_paths(session, CIPHER, activity)] == [str(GUEST)]
    assert not get_guest_signup(session, CIPHER, token).is_withdrawn

    for _ in range(2):
        assert withdraw_guest_signup(session, CIPHER, token).is_withdrawn
    assert count_signups(session, [activity.id])[activity.id] == (1, 0)


def test_guest_can_sign_up_again_on_the_public_page(session: Session) -> None:
    activity = make_activity(session)
    signup_id = uuid4()
    sign_up_prospect(session, activity.id, GUEST, signup_id)
    withdraw_guest_signup(session, CIPHER, guest_token(session, activity))
    assert count_signups(session, [activity.id])[activity.id].prospects == 0

    sign_up_prospect(session, activity.id, GUEST, signup_id)
    assert count_signups(session, [activity.id])[activity.id].prospects == 1


def test_guest_whom_an_officer_removed_can_sign_up_again(session: Session) -> None:
    activity = make_activity(session)
    signup_id = uuid4()
    sign_up_prospect(session, activity.id, GUEST, signup_id)
    cancel_signup(session, activity, signup_id)

    sign_up_prospect(session, activity.id, GUEST, signup_id)

    assert count_signups(session, [activity.id])[activity.id].prospects == 1


def test_cut_or_forged_token_is_refused(session: Session) -> None:
    activity = make_activity(session)
    signup_id = uuid4()
    sign_up_prospect(session, activity.id, GUEST, signup_id)
    other = CIPHER.encrypt({"email": "a@example.se"}).decode()
    for token in (guest_token(session, activity)[:-1], signup_id.hex, other, "å"):
        with pytest.raises(NotFound):
            withdraw_guest_signup(session, CIPHER, token)


def test_withdrawal_is_refused_after_the_activity(session: Session) -> None:
    activity = make_activity(session)
    sign_up_prospect(session, activity.id, GUEST, uuid4())
    session.get_one(Activity, activity.id).ends_at = NOW
    token = guest_token(session, activity)
    assert get_guest_signup(session, CIPHER, token).is_over
    with pytest.raises(Conflict, match="over"):
        withdraw_guest_signup(session, CIPHER, token)


def test_link_does_not_call_a_member_withdrawn_who_is_signed_up(session: Session) -> None:
    activity = make_activity(session)
    sign_up(session, activity, SignupRequest(member_id=ANNA))
    sign_up_prospect(session, activity.id, GUEST, uuid4())
    token = guest_token(session, activity)

    move_prospect_records(session, [(GUEST, ANNA)])

    assert count_signups(session, [activity.id])[activity.id] == (1, 0)
    with pytest.raises(NotFound):
        get_guest_signup(session, CIPHER, token)
