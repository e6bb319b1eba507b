"""Which prospects get invitations and mailings, and what a withdrawal erases."""

from contextlib import suppress
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.localisation import clock
from services.membership.joining.interest_form import MAX_DAILY_USES_PER_MAILBOX
from services.membership.joining.mailed_links import SubscriptionRequest, confirm_subscription
from services.membership.joining.prospects.corrections import change_prospect
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import list_prospects_to_contact
from services.membership.joining.prospects.schemas import ProspectPatch, ProspectsQuery
from services.membership.joining.prospects.submissions import withdraw_interest
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_prospect
from services.membership.register.correspondence.recipients import address_id
from services.membership.register.opt_outs.contact_updates import WithdrawalData, apply_withdrawals
from tests.membership.factories.prospects import prospect_request
from tests.membership.joining.applicants import ASA, Form, register, requested_mails, show_interest
from tests.membership.joining.prospects.mail_list import listed, recipients

pytestmark = pytest.mark.slow


def enter(session: Session, vault: Vault, **changes: Any) -> Prospect:
    request = prospect_request(**ASA | changes)
    register_prospect(session, lock_tree(session), request, vault)
    return session.get_one(Prospect, request.id)


def confirm(session: Session, vault: Vault, token: str | None) -> None:
    confirm_subscription(session, vault, SubscriptionRequest(subscription_token=token or ""))


def confirm_all(session: Session, vault: Vault) -> None:
    """Use every prospect's link, which is refused unless their request for mailings was taken."""
    for recipient in recipients(session, vault):
        with suppress(NotFound):
            confirm(session, vault, recipient.subscription_token)


def withdrawal_of(prospect: Prospect) -> WithdrawalData:
    address = address_id(prospect.id, prospect.email_index or b"")
    return WithdrawalData(prospect_id=prospect.id, address_id=address)


def test_list_has_the_units_prospects_with_an_address(session: Session, vault: Vault) -> None:
    asa = enter(session, vault)
    enter(session, vault, name="Bo", email=None)
    enter(session, vault, unit="1281", email="cia@example.se")
    assert listed(session, "1280") == [asa.id]


@pytest.mark.parametrize("wants_mail", [False, True])
def test_guest_is_listed_only_by_own_choice(
    session: Session, vault: Vault, wants_mail: bool
) -> None:
    show_interest(session, vault, activity_id=uuid4(), wants_mail=wants_mail)
    assert requested_mails(session, "subscription") == wants_mail
    confirm_all(session, vault)
    assert len(listed(session)) == wants_mail


def test_form_lists_for_calls_at_once_but_for_mail_after_confirmation(
    session: Session, vault: Vault
) -> None:
    show_interest(session, vault)
    [person] = recipients(session, vault)
    to_call = list_prospects_to_contact(session, lock_tree(session), ProspectsQuery(unit="1281"))
    assert [prospect.id for prospect in to_call.items] == [person.person_id]
    assert listed(session) == []
    with pytest.raises(NotFound):
        confirm(session, vault, person.invitation_token)
    confirm(session, vault, person.subscription_token)
    assert listed(session) == [person.person_id]


def test_strangers_tick_does_not_revive_a_withdrawn_consent(session: Session, vault: Vault) -> None:
    show_interest(session, vault, activity_id=uuid4())
    own = show_interest(session, vault)
    confirm_all(session, vault)
    withdraw_interest(session, vault, own)
    show_interest(session, vault)
    assert listed(session) == []


@pytest.mark.parametrize("email", [None, ASA["email"]])
def test_officers_registration_verifies_only_an_address_that_it_gives(
    session: Session, vault: Vault, email: str | None
) -> None:
    show_interest(session, vault)
    request = prospect_request(**ASA | {"unit": "1281", "email": email})
    created = register_prospect(session, lock_tree(session), request, vault)
    assert not created.is_new
    assert listed(session) == ([created.value.id] if email else [])


def test_corrected_address_needs_its_own_confirmation(session: Session, vault: Vault) -> None:
    show_interest(session, vault)
    [before] = recipients(session, vault)
    confirm(session, vault, before.subscription_token)
    prospect = session.get_one(Prospect, before.person_id)
    change_prospect(session, vault, prospect, ProspectPatch(email="annan@example.se"))
    assert listed(session) == []
    assert requested_mails(session, "subscription") == 2
    with pytest.raises(NotFound):
        confirm(session, vault, before.subscription_token)
    confirm_all(session, vault)
    assert listed(session) == [prospect.id]


def test_withdrawn_request_takes_a_guest_off_the_list(session: Session, vault: Vault) -> None:
    show_interest(session, vault, activity_id=uuid4())
    token = show_interest(session, vault)
    confirm_all(session, vault)
    assert len(listed(session)) == 1
    withdraw_interest(session, vault, token)
    assert listed(session) == []


def test_mailbox_gets_one_copy_in_any_spelling(session: Session, vault: Vault) -> None:
    for unit, email in (("1280", "a.sa@gmail.com"), ("1281", "asa+1@gmail.com")):
        show_interest(session, vault, unit=unit, email=email)
    confirm_all(session, vault)
    asa = enter(session, vault, name="Bo", email="asa@gmail.com")
    everybody = [*session.scalars(select(Prospect.id))]
    assert listed(session) == listed(session, member_ids=everybody) == [asa.id]
    assert (
        listed(
            session, member_ids=[prospect_id for prospect_id in everybody if prospect_id != asa.id]
        )
        == []
    )


def test_form_lists_a_mailbox_five_times_a_day(session: Session, vault: Vault) -> None:
    for number in range(MAX_DAILY_USES_PER_MAILBOX):
        show_interest(session, vault, email=f"asa+{number}@example.se")
    show_interest(session, vault, unit="1280")
    assert requested_mails(session, "subscription") == MAX_DAILY_USES_PER_MAILBOX
    confirm_all(session, vault)
    assert listed(session, "1280") == []


@pytest.mark.parametrize("change", ["declined", "joined", "erased"])
def test_former_prospect_leaves_the_list(session: Session, vault: Vault, change: str) -> None:
    prospect = enter(session, vault)
    if change == "declined":
        prospect.decline(clock.today())
    elif change == "joined":
        Form(session, vault).confirm()
    else:
        erase_prospect(session, prospect)
    assert listed(session, member_ids=[prospect.id]) == []


def test_prospect_with_a_members_id_is_not_listed(session: Session, vault: Vault) -> None:
    member = register(session, vault, unit="1281")
    enter(session, vault, id=member.id, email="spy@example.se", phone=None)
    assert listed(session) == []


def test_withdrawal_erases_the_address_in_every_unit(session: Session, vault: Vault) -> None:
    asa = enter(session, vault)
    show_interest(session, vault)
    show_interest(session, vault, email="asa+1@example.se")
    other_spelling = enter(session, vault, name="Bo", email="asa+2@example.se", phone=None)
    apply_withdrawals(session, vault, [withdrawal_of(asa)] * 2)
    stored = select(Prospect.id).where(Prospect.personal.is_not(None))
    assert session.scalars(stored).all() == [other_spelling.id]


def test_withdrawal_spares_a_mailbox_that_differs_by_a_dot(session: Session, vault: Vault) -> None:
    show_interest(session, vault, email="a.sa@example.se", phone=None)
    apply_withdrawals(session, vault, [withdrawal_of(enter(session, vault))])
    confirm_all(session, vault)
    assert len(listed(session)) == 1


def test_officer_cannot_withdraw_for_another_address(session: Session, vault: Vault) -> None:
    show_interest(session, vault)
    confirm_all(session, vault)
    invented = enter(session, vault, email="spy@example.se")
    withdrawal = withdrawal_of(invented)
    change_prospect(session, vault, invented, ProspectPatch(email=ASA["email"]))
    apply_withdrawals(session, vault, [withdrawal])
    assert len(listed(session, "1281")) == 1


def test_form_cannot_list_a_withdrawn_mailbox_again(session: Session, vault: Vault) -> None:
    apply_withdrawals(session, vault, [withdrawal_of(enter(session, vault))])
    for email in (ASA["email"], "Asa+2@example.se"):
        show_interest(session, vault, email=email)
    assert requested_mails(session, "subscription") == 0
    confirm_all(session, vault)
    assert listed(session) == []
    on_paper = enter(session, vault)
    assert listed(session) == [on_paper.id]


def test_withdrawal_keeps_relatives_but_stops_mail_to_them(session: Session, vault: Vault) -> None:
    asa = enter(session, vault)
    enter(session, vault, name="Bo Öberg")
    show_interest(session, vault, name="Cia Öberg")
    confirm_all(session, vault)

    apply_withdrawals(session, vault, [withdrawal_of(asa)])
    confirm_all(session, vault)

    to_call = list_prospects_to_contact(session, lock_tree(session), ProspectsQuery(unit="SE"))
    names = {vault.decrypt(prospect.personal or b"")["name"] for prospect in to_call.items}
    assert names == {"Bo Öberg", "Cia Öberg"}
    assert listed(session) == []
