"""Tests that an attacker cannot tamper with another person's interest form request.

The attacker is assumed to know the person's name and phone number.
"""

from dataclasses import replace
from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update

from infra.contracts.recipients import RecipientsRequest
from infra.core.errors import Conflict, Invalid, NotFound, TooManyRequests
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.joining.interest_form import MAX_DAILY_USES_PER_MAILBOX, register_interest
from services.membership.joining.interest_schemas import InterestRequest
from services.membership.joining.interest_senders import MAX_PROSPECTS_PER_CONTACT
from services.membership.joining.mailed_links import InvitedSignupRequest, sign_up_invited
from services.membership.joining.personal_links import get_link
from services.membership.joining.proofs import create_proof
from services.membership.joining.prospects.linking import claim_prospect, lock_prospects
from services.membership.joining.prospects.models import OPEN_STATUSES, Prospect
from services.membership.joining.prospects.retention import delete_old_prospects
from services.membership.joining.prospects.submissions import (
    discard_submissions,
    reused_prospects,
    wishes_of,
    withdraw_interest,
)
from services.membership.member_details import attempts
from services.membership.member_details.vault import EmailData, Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.correspondence.recipients import get_recipients
from services.membership.welcome.prospect_to_active import describe_path
from tests.membership.factories.members import published_events
from tests.membership.factories.prospects import create_prospect, stored_prospect
from tests.support.concurrency import run_overlapping

pytestmark = pytest.mark.slow

PHONE = "+46701740605"
ADDRESS = "kim@example.org"


class Form:
    def __init__(self, database: Database, vault: Vault) -> None:
        self.database = database
        self.vault = vault

    def send(self, client: str = "", **changes: Any) -> InterestRequest:
        person = {"name": "Kim Öst", "phone": PHONE, "email": None, "consent": True}
        about = {"unit": "1280", "wish": "join", "activity_id": None, "conversation_id": None}
        request = InterestRequest(id=uuid4(), token=uuid4().hex, **(person | about | changes))
        self.send_again(request, client)
        return request

    def send_again(self, request: InterestRequest, client: str = "") -> None:
        with self.database.transaction() as session:
            register_interest(session, lock_tree(session), request, self.vault, client)

    def accept(self, prospect_id: UUID) -> InvitedSignupRequest:
        """Sign up with the token that mail gets for the prospect's invitation."""
        with self.database.transaction() as session:
            lookup = RecipientsRequest(person_ids=[prospect_id], purpose="Invitation")
            (recipient,) = get_recipients(session, self.vault, lookup, "mail").recipients
        request = InvitedSignupRequest(
            invitation_token=recipient.invitation_token or "", activity_id=uuid4()
        )
        self.accept_again(request)
        return request

    def accept_again(self, request: InvitedSignupRequest) -> None:
        with self.database.transaction() as session:
            sign_up_invited(session, self.vault, request)

    def withdraw(self, request: InterestRequest) -> None:
        with self.database.transaction() as session:
            withdraw_interest(session, self.vault, request.token)

    def discard(self, prospect_id: UUID) -> None:
        with self.database.transaction() as session:
            discard_submissions(session, self.vault, session.get_one(Prospect, prospect_id))

    def wishes(self) -> dict[UUID, list[str]]:
        """Return the wishes that each open prospect chose on the form, keyed by prospect id."""
        with self.database.read_only() as session:
            query = select(Prospect.id).where(Prospect.status.in_(OPEN_STATUSES))
            wishes = wishes_of(session, session.scalars(query).all())
        return {
            key: [prospect_wish.wish for prospect_wish in of_one] for key, of_one in wishes.items()
        }

    def counted(self) -> int:
        with self.database.read_only() as session:
            return describe_path(
                session, load_tree(session), "1280", clock.today().year
            ).steps.prospects


@pytest.fixture
def form(database: Database, vault: Vault) -> Form:
    return Form(database, vault)


def test_wish_to_join_is_not_overwritten_by_later_forms(form: Form) -> None:
    for wish in ("know_more", "join", "come", "know_more"):
        form.send(wish=wish)

    assert list(form.wishes().values()) == [["join", "come", "know_more"]]
    with form.database.read_only() as session:
        assert session.scalars(select(Prospect.wish)).one() == "join"


@pytest.mark.parametrize("stranger_is_first", [True, False])
def test_withdrawing_one_request_does_not_remove_other_requests(
    form: Form, stranger_is_first: bool
) -> None:
    wishes = ["join", "come"] if stranger_is_first else ["come", "join"]
    requests = {wish: form.send(wish=wish) for wish in wishes}

    form.withdraw(requests["join"])
    assert list(form.wishes().values()) == [["come"]]
    assert form.counted() == 1
    form.withdraw(requests["come"])
    assert form.wishes() == {}
    assert form.counted() == 0


@pytest.mark.parametrize("edit", [{"wish": "come"}, {"wish": "come", "name": "Kim Öster"}])
def test_corrected_request_replaces_the_earlier_one(form: Form, edit: dict[str, str]) -> None:
    first = form.send(wish="join")

    form.send(replaces=first.token, **edit)

    assert list(form.wishes().values()) == [["come"]]
    assert form.counted() == 1


def test_withdrawn_request_does_not_extend_retention(
    form: Form, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = clock.now()
    monkeypatch.setattr(clock, "now", lambda: now - timedelta(days=300))
    form.send()
    monkeypatch.undo()
    form.withdraw(form.send())

    with form.database.transaction() as session:
        assert delete_old_prospects(session, clock.today()) == 1


def test_withdrawal_does_not_delete_prospect_that_officer_registered(form: Form) -> None:
    stranger = form.send()
    prospect = create_prospect(form.database, form.vault, name="Kim Öst", phone=PHONE)

    form.withdraw(stranger)

    assert form.wishes() == {prospect.id: []}
    assert form.counted() == 1


def test_prospect_gets_mail_in_language_of_form(form: Form) -> None:
    form.send(email=ADDRESS, language="en")

    lookup = RecipientsRequest(person_ids=list(form.wishes()), purpose="Invitation")
    with form.database.transaction() as session:
        (recipient,) = get_recipients(session, form.vault, lookup, "mail").recipients
    assert recipient.language == "en"


def test_invited_prospect_who_signs_up_stays_one_person(form: Form) -> None:
    prospect = create_prospect(form.database, form.vault, email=ADDRESS)

    request = form.accept(prospect.id)

    name, signup = published_events(form.database)[-1]
    assert name == "prospect_signed_up"
    assert signup["prospect_id"] == str(prospect.id)
    assert signup["activity_id"] == str(request.activity_id)
    assert form.wishes() == {prospect.id: []}


def test_stranger_cannot_sign_up_an_invited_prospect(form: Form) -> None:
    prospect = create_prospect(form.database, form.vault, name="Kim Öst", email=ADDRESS)
    request = form.accept(prospect.id)

    form.send(phone=None, email=ADDRESS, wish="come", activity_id=uuid4())

    assert len(form.wishes()) == 2
    assert form.wishes()[prospect.id] == []
    members_link = get_link(form.vault, prospect.id).token
    for forged in ("", "zz", "00" * 32, members_link, request.invitation_token[:-2]):
        with pytest.raises(NotFound, match="invitation_token"):
            form.accept_again(replace(request, invitation_token=forged))


@pytest.mark.parametrize("column", ["personal", "status"])
def test_invitation_ends_with_address_or_interest(form: Form, column: str) -> None:
    request = form.accept(create_prospect(form.database, form.vault, email=ADDRESS).id)
    other_address = form.vault.encrypt(EmailData(email=f"other.{ADDRESS}"))
    changes = {"personal": other_address, "status": "declined"}
    with form.database.transaction() as session:
        session.execute(update(Prospect).values({column: changes[column]}))
    with pytest.raises(NotFound):
        form.accept_again(request)


def test_used_invitation_does_not_prevent_withdrawal(form: Form) -> None:
    own = form.send(email=ADDRESS)
    (prospect_id,) = form.wishes()
    for _ in range(MAX_DAILY_USES_PER_MAILBOX):
        form.accept(prospect_id)
    with pytest.raises(TooManyRequests):
        form.accept(prospect_id)

    form.withdraw(own)

    assert form.wishes() == {}
    assert form.counted() == 0


def test_similar_mailbox_is_another_person(form: Form) -> None:
    create_prospect(form.database, form.vault, name="Kim Öst", email="kim@jonßon.se")
    for email in ("kim@jonsson.se", "KIM@jonsson.se"):
        form.send(phone=None, email=email)
    assert sorted(form.wishes().values()) == [[], ["join"]]


def test_door_stays_the_source_of_a_guest(form: Form) -> None:
    form.send(wish="come", activity_id=uuid4(), conversation_id=uuid4())
    with form.database.read_only() as session:
        assert session.scalars(select(Prospect.source)).one() == "conversation"


def test_signup_is_kept_until_last_request_is_withdrawn(form: Form) -> None:
    def withdrawn() -> list[object]:
        events = published_events(form.database)
        return [data["signup_id"] for name, data in events if name == "prospect_signup_withdrawn"]

    form.send()
    activity_id = uuid4()
    first, second = (form.send(wish="come", activity_id=activity_id) for _ in range(2))
    signup_id = published_events(form.database)[-1][1]["signup_id"]

    form.withdraw(first)
    assert withdrawn() == []
    form.withdraw(second)
    assert withdrawn() == [signup_id]


@pytest.mark.parametrize("contact", [{}, {"phone": None, "email": "kim@example.org"}])
def test_genuine_request_is_kept_when_phone_number_is_spammed(
    form: Form, contact: dict[str, Any]
) -> None:
    flood = [form.send(name=f"Namn{n}", wish="know_more", **contact) for n in range(12)]
    form.send(**contact)
    assert form.counted() == MAX_PROSPECTS_PER_CONTACT

    for request in flood:
        form.withdraw(request)
    assert list(form.wishes().values()) == [["join"]]


def signed_up_addresses(form: Form) -> list[str | None]:
    """Return the address to which each sign-up is confirmed, one for each prospect."""
    events = published_events(form.database)
    ids = dict.fromkeys(
        data["prospect_id"] for name, data in events if name == "prospect_signed_up"
    )
    with form.database.read_only() as session:
        prospects = [session.get_one(Prospect, UUID(prospect_id)) for prospect_id in ids]
    return [form.vault.decrypt(prospect.personal or b"")["email"] for prospect in prospects]


@pytest.mark.parametrize("addresses", ["aaaaaa", "abcdef"])
def test_confirmations_do_not_reveal_that_number_is_known(form: Form, addresses: str) -> None:
    form.send(email="kim@example.org")
    emails = [f"{letter}@example.org" for letter in addresses]
    activity_id = uuid4()
    for number, email in enumerate(emails):
        form.send(name=f"Namn{number}", email=email, activity_id=activity_id)

    assert signed_up_addresses(form) == (emails if addresses == "abcdef" else emails[:5])
    with form.database.read_only() as session:
        assert len([*filter(None, session.scalars(select(Prospect.phone_index)))]) == 5


@pytest.mark.parametrize("email", ["kim@example.org", None])
def test_stranger_who_fills_a_number_gets_no_confirmation(form: Form, email: str | None) -> None:
    for number in range(MAX_PROSPECTS_PER_CONTACT):
        form.send(email=f"stranger{number}@example.org")
    form.send(email=email, activity_id=uuid4())

    assert signed_up_addresses(form) == [email]


def test_daily_limit_counts_attempts_and_spares_other_clients(
    form: Form, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.joining.interest_form.MAX_DAILY_REQUESTS_PER_UNIT", 2)
    accepted = form.send()
    for _ in range(2):
        form.withdraw(form.send())

    for phone in (PHONE, "+46701740606"):
        with pytest.raises(TooManyRequests):
            form.send(phone=phone)
    form.send_again(accepted)
    form.send(unit="1281")
    form.send(client="another")
    tomorrow = clock.now() + timedelta(days=1)
    monkeypatch.setattr(clock, "now", lambda: tomorrow)
    form.send()


def test_withdrawing_gives_a_mailbox_no_more_signups(form: Form) -> None:
    for number in range(7):
        email = f"kim+{number}@example.se"
        form.withdraw(form.send(str(number), email=email, activity_id=uuid4()))

    assert [name for name, _ in published_events(form.database)].count("prospect_signed_up") == 5


def test_only_one_mail_tells_that_a_mailbox_is_over_its_limit(form: Form) -> None:
    for _ in range(MAX_DAILY_USES_PER_MAILBOX + 2):
        form.send(email=ADDRESS, activity_id=uuid4())

    events = published_events(form.database)
    assert [data["kind"] for name, data in events if name == "mail_requested"] == ["signup_limit"]


def phones(form: Form) -> list[str | None]:
    ids = form.wishes()
    with form.database.read_only() as session:
        prospects = [session.get_one(Prospect, prospect_id) for prospect_id in ids]
    return [form.vault.decrypt(prospect.personal or b"")["phone"] for prospect in prospects]


@pytest.mark.parametrize(
    ("second", "guests", "is_name_hidden"),
    [
        ({}, 1, False),
        ({"name": "kim", "email": ADDRESS.upper()}, 1, True),
        ({"name": "Eva Öst"}, 2, False),
        ({"email": f"other.{ADDRESS}"}, 2, False),
    ],
)
def test_guests_are_matched_by_email_and_first_name(
    form: Form, second: dict[str, str], guests: int, is_name_hidden: bool
) -> None:
    activity_id = uuid4()
    form.send(email=ADDRESS, phone=None, activity_id=activity_id)
    form.send(**{"email": ADDRESS, "activity_id": activity_id} | second)

    ids = form.wishes()
    assert len(ids) == len(signed_up_addresses(form)) == guests
    assert PHONE in phones(form)
    with form.database.read_only() as session:
        assert bool(reused_prospects(session, ids)) == is_name_hidden


def test_form_adds_a_phone_until_it_is_withdrawn_and_never_replaces_one(form: Form) -> None:
    form.send(email=ADDRESS, phone=None)
    first, second = (form.send(email=ADDRESS) for _ in range(2))
    form.withdraw(form.send(email=ADDRESS, phone="+46701740606"))
    form.withdraw(first)
    assert phones(form) == [PHONE]

    form.withdraw(second)
    assert phones(form) == [None]


def test_withdrawal_leaves_a_phone_that_an_officer_has_given_since(form: Form) -> None:
    form.send(email=ADDRESS, phone=None)
    with_phone = form.send(email=ADDRESS)
    create_prospect(form.database, form.vault, name="Kim Öst", email=ADDRESS, phone=PHONE)

    form.withdraw(with_phone)

    assert phones(form) == [PHONE]


@pytest.mark.parametrize("has_proof", [False, True])
def test_only_a_proven_form_adds_a_phone_to_a_prospect_whom_an_officer_knows(
    form: Form, has_proof: bool
) -> None:
    form.send(email=ADDRESS, phone=None)
    create_prospect(form.database, form.vault, name="Kim Öst", email=ADDRESS, phone=None)

    form.send(
        email=ADDRESS, proof=create_proof(form.vault, "", ADDRESS).proof if has_proof else None
    )

    assert phones(form) == [PHONE if has_proof else None]


def test_withdrawing_a_proven_form_removes_only_what_it_added(form: Form) -> None:
    details = {"name": "Kim Öst", "email": ADDRESS, "phone": None, "conversation_id": uuid4()}
    prospect = create_prospect(form.database, form.vault, **details)
    proof = create_proof(form.vault, "Kim", ADDRESS).proof
    request = form.send(email=ADDRESS, proof=proof, activity_id=uuid4())
    assert form.wishes() == {prospect.id: ["join"]}

    form.withdraw(request)

    assert form.wishes() == {prospect.id: []}
    assert phones(form) == [None]
    stored = stored_prospect(form.database, prospect.id)
    assert stored.conversation_id == prospect.conversation_id
    assert stored.activity_id is None


def test_reusing_token_for_different_request_conflicts(form: Form) -> None:
    with pytest.raises(Conflict):
        form.send_again(replace(form.send(wish="come"), wish="join"))


def test_discarding_prospect_erases_personal_data(form: Form) -> None:
    form.send()
    form.send(wish="come")
    (spam,) = form.wishes()

    form.discard(spam)
    form.discard(spam)

    assert form.wishes() == {}
    assert form.counted() == 0
    assert [name for name, _ in published_events(form.database)].count("prospect_withdrawn") == 1
    with form.database.transaction() as session:
        assert session.get_one(Prospect, spam).personal is None
        with pytest.raises(Invalid):
            claim_prospect(lock_prospects(session, {spam}, lambda _: True), spam, uuid4())


def test_prospect_registered_by_officer_cannot_be_discarded(form: Form) -> None:
    with pytest.raises(Conflict):
        form.discard(create_prospect(form.database, form.vault).id)


def test_request_survives_concurrent_withdrawal_by_stranger(
    postgresql: Database, vault: Vault
) -> None:
    form = Form(postgresql, vault)
    stranger = form.send(wish="come")
    own = replace(stranger, id=uuid4(), token=uuid4().hex, wish="join")

    run_overlapping(
        postgresql,
        lambda session: withdraw_interest(session, vault, stranger.token),
        lambda session: register_interest(session, load_tree(session), own, vault),
    )

    assert list(form.wishes().values()) == [["join"]]
    assert form.counted() == 1


def test_prospect_with_strangers_request_counts_as_reused(form: Form) -> None:
    def reused() -> set[UUID]:
        ids = form.wishes()
        with form.database.read_only() as session:
            return reused_prospects(session, ids)

    form.send()
    for number in range(MAX_PROSPECTS_PER_CONTACT):
        form.send(name="Kim Öst" + "a" * number)
    assert reused() == set()
    form.send(name="Nyfiken Ledare")
    assert len(reused()) == 1


def test_client_has_a_daily_limit_for_all_units_together(
    form: Form, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(attempts, "MAX_DAILY_FORMS_PER_CLIENT", 1)
    accepted = form.send()

    with pytest.raises(TooManyRequests):
        form.send(unit="1281")
    form.send_again(accepted)
    form.withdraw(accepted)
    form.send(client="another")
