"""What a form changes once its mailbox is proven. `test_ways_in.py` has who is listed."""

from typing import Any
from uuid import uuid4

import orjson
import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from services.membership.joining.mailed_links import (
    SubscriptionRequest,
    confirm_signup,
    confirm_subscription,
)
from services.membership.joining.prospects.asks import latest_asks, record_ask
from services.membership.joining.prospects.corrections import change_prospect
from services.membership.joining.prospects.models import OPEN_STATUSES, Prospect
from services.membership.joining.prospects.schemas import ProspectPatch
from services.membership.joining.prospects.submissions import withdraw_interest
from services.membership.joining.prospects.use_cases import decrypt_personal, register_prospect
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.export import export_member
from tests.membership.factories.prospects import ask_request, prospect_request
from tests.membership.joining.applicants import ASA, follow_guest_link, register, show_interest
from tests.membership.joining.prospects.mail_list import listed, recipients

pytestmark = pytest.mark.slow


def sign_up(session: Session, vault: Vault, **changes: Any) -> str:
    return show_interest(session, vault, **{"unit": "1280", "activity_id": uuid4()} | changes)


def enter(session: Session, vault: Vault, **changes: Any) -> Prospect:
    request = prospect_request(**ASA | changes)
    register_prospect(session, lock_tree(session), request, vault)
    return session.get_one(Prospect, request.id)


def undecided(session: Session) -> list[Prospect]:
    return list(session.scalars(select(Prospect).where(Prospect.status.in_(OPEN_STATUSES))))


def published(session: Session, name: str) -> list[dict[str, Any]]:
    session.flush()
    bodies = session.scalars(select(OutboxRow.body).filter_by(name=name))
    return [orjson.loads(body)["data"] for body in bodies]


def test_member_loses_only_the_signup_when_the_form_is_withdrawn(
    session: Session, vault: Vault
) -> None:
    member = register(session, vault, unit="1280", phone=None)
    details = member.personal
    token = sign_up(session, vault, name="Åsa Lind")
    follow_guest_link(session, vault, token)

    withdraw_interest(session, vault, token)

    assert [link["member_id"] for link in published(session, "prospect_linked")] == [str(member.id)]
    assert len(published(session, "prospect_signup_withdrawn")) == 1
    assert published(session, "prospect_withdrawn") == []
    assert member.personal == details


def test_prospect_has_the_forms_number_until_it_is_withdrawn(
    session: Session, vault: Vault
) -> None:
    known = enter(session, vault, phone=None)
    details = decrypt_personal(vault, known)
    token = sign_up(session, vault, name="Åsa Lind")

    follow_guest_link(session, vault, token)
    assert decrypt_personal(vault, known) == details | {"phone": ASA["phone"]}

    withdraw_interest(session, vault, token)
    assert decrypt_personal(vault, known) == details
    assert undecided(session) == [known]


def test_call_follows_the_form(session: Session, vault: Vault) -> None:
    known = enter(session, vault)
    token = sign_up(session, vault)
    [guest] = [prospect for prospect in undecided(session) if prospect is not known]
    ask = record_ask(session, guest, ask_request(clock.today(), answer="later")).value

    follow_guest_link(session, vault, token)

    assert latest_asks(session, [known.id])[known.id].id == ask.id
    assert known.answer == "later"


@pytest.mark.parametrize("make_known", [register, enter])
def test_both_links_work_after_the_first(session: Session, vault: Vault, make_known: Any) -> None:
    known = make_known(session, vault, unit="1280")
    token = sign_up(session, vault, wants_mail=True)
    [guest] = [person for person in recipients(session, vault) if person.person_id != known.id]
    link = follow_guest_link(session, vault, token)
    session.expire_all()

    confirm_signup(session, vault, link)
    subscription = SubscriptionRequest(subscription_token=guest.subscription_token or "")
    confirm_subscription(session, vault, subscription)

    assert undecided(session) == ([known] if make_known is enter else [])


def test_link_for_mailings_proves_the_form(session: Session, vault: Vault) -> None:
    register(session, vault, unit="1280")
    show_interest(session, vault, unit="1280")
    [guest] = recipients(session, vault)

    subscription = SubscriptionRequest(subscription_token=guest.subscription_token or "")
    confirm_subscription(session, vault, subscription)

    assert undecided(session) == []


def test_link_of_a_signup_gives_no_consent_to_mailings(session: Session, vault: Vault) -> None:
    link = follow_guest_link(session, vault, sign_up(session, vault, wants_mail=True))

    assert listed(session) == []
    subscription = SubscriptionRequest(subscription_token=link.confirmation_token)
    with pytest.raises(NotFound):
        confirm_subscription(session, vault, subscription)


@pytest.mark.parametrize(
    ("member", "form"),
    [
        ({"email": "other@example.se"}, {}),
        ({"name": "Bo Öberg"}, {}),
        ({"unit": "1281"}, {}),
        ({"email": "asa@strasse.se"}, {"email": "asa@straße.se"}),
    ],
)
def test_proof_reveals_no_other_member(
    session: Session, vault: Vault, member: dict[str, str], form: dict[str, str]
) -> None:
    register(session, vault, **{"unit": "1280"} | member)

    follow_guest_link(session, vault, sign_up(session, vault, **form))

    assert len(undecided(session)) == 1


def test_branch_cannot_enter_a_member_to_get_the_districts_guest(
    session: Session, vault: Vault
) -> None:
    register(session, vault, unit="1280").identified_by = "1280"

    follow_guest_link(session, vault, sign_up(session, vault, unit="skane"))

    assert len(undecided(session)) == 1


def test_proof_ends_with_a_corrected_address(session: Session, vault: Vault) -> None:
    follow_guest_link(session, vault, sign_up(session, vault))
    [guest] = undecided(session)
    change_prospect(session, vault, guest, ProspectPatch(email="other@example.se"))

    register(session, vault, unit="1280", email="other@example.se")

    assert undecided(session) == [guest]


@pytest.mark.parametrize(("is_own", "count"), [(True, 1), (False, 2)])
def test_own_export_does_not_go_by_a_telephone_number(
    session: Session, vault: Vault, is_own: bool, count: int
) -> None:
    member = register(session, vault, unit="1280")
    enter(session, vault, email=None)
    sign_up(session, vault, phone=None)

    export: Any = export_member(session, vault, member.id, is_own=is_own)

    assert len(export["prospects"]) == count
    assert ASA["email"] in [row["personal"]["email"] for row in export["prospects"]]
