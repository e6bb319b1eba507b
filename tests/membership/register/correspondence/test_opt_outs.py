"""The flag `mail_opted_out`, which other systems get with an e-mail address."""

from datetime import timedelta
from typing import NamedTuple
from uuid import UUID, uuid4

from sqlalchemy import func, select

from infra.contracts.recipients import RecipientsRequest
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security.caller import Person
from infra.security.context import Context, use_context
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.contact_flags import (
    OptOut,
    OptOutRequest,
    export_flags,
    find_opted_out,
    mail_opt_out_times,
    opt_out,
    record_opt_outs,
)
from services.membership.member_details.member import Member
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.register.correspondence.recipients import get_recipients
from services.membership.register.lists.list_export import export_rows
from services.membership.register.lists.named_lists import MemberListSelection
from services.membership.register.opt_outs.contact_updates import (
    MailingChoiceData,
    apply_mailing_choices,
)
from tests.membership.client import PURPOSE, Client
from tests.membership.factories.members import clear_outbox, leave, seed_member
from tests.membership.factories.prospects import create_prospect
from tests.membership.joining.prospects.registration import post_prospect

SCOPES = "membership:read membership:write membership:personal membership:export"


class Reported(NamedTuple):
    is_opted_out: bool
    announcements: int


def report(database: Database, person_id: UUID, what: str, hour: int = 0) -> Reported:
    """Apply `on`, `off` or a recorded channel."""
    clear_outbox(database)
    at = clock.now() + timedelta(hours=hour)
    with database.transaction() as session:
        if what in ("on", "off"):
            choice = MailingChoiceData(person_id=person_id, wanted=what == "on", changed_at=at)
            apply_mailing_choices(session, [choice])
        else:
            record_opt_outs(session, [(person_id, what)], at)
    with database.read_only() as session:
        count = select(func.count()).where(OutboxRow.name.contains("member_changed"))
        is_opted_out = bool(find_opted_out(session, [person_id]))
        return Reported(is_opted_out, session.scalars(count).one())


def test_latest_word_holds_and_only_changes_are_announced(
    any_database: Database, vault: Vault
) -> None:
    member_id = seed_member(any_database, vault)
    reported = report(any_database, member_id, "calls", 0)
    assert reported.is_opted_out is False
    assert reported.announcements == 0
    reported = report(any_database, member_id, "mail", 2)
    assert reported.is_opted_out is True
    assert reported.announcements == 1
    reported = report(any_database, member_id, "on", 1)
    assert reported.is_opted_out is True
    assert reported.announcements == 0
    reported = report(any_database, member_id, "on", 4)
    assert reported.is_opted_out is False
    assert reported.announcements == 1
    reported = report(any_database, member_id, "off", 5)
    assert reported.is_opted_out is True
    assert reported.announcements == 1
    reported = report(any_database, member_id, "off", 3)
    assert reported.is_opted_out is True
    assert reported.announcements == 0


def test_own_choice_changes_nothing_that_officers_see(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    with database.read_only() as session:
        revision = revision_of(session.get_one(Member, member_id))
    report(database, member_id, "off")
    with database.read_only() as session:
        assert revision_of(session.get_one(Member, member_id)) == revision
        assert mail_opt_out_times(session, [member_id]) == {}


def test_connection_opts_out_of_only_mailings_and_calls(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, email="bo@example.org")
    with use_context(Context(scopes=["connection"])), database.transaction() as session:
        opt_out(session, session.get_one(Member, member_id), OptOutRequest(mail=True, calls=True))
        assert set(session.scalars(select(OptOut.channel))) == {"mailings", "calls"}
        assert find_opted_out(session, [member_id]) == {member_id}
        for choice in ("mailings", "invitations"):
            request = RecipientsRequest(person_ids=[member_id], purpose="Test", choice=choice)
            [recipient] = get_recipients(session, vault, request, "mail").recipients
            assert bool(recipient.opted_out_at) == (choice == "mailings")


def test_choices_are_exported_and_stay_erased(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    prospect_id = create_prospect(database, vault).id
    report(database, member_id, "off")
    reported = report(database, prospect_id, "off")
    assert reported.is_opted_out is True
    assert reported.announcements == 0
    leave(database, member_id, clock.today())
    with database.transaction() as session:
        assert export_flags(session, vault, member_id)[0]["kind"] == "opt_out_turned_off"
        erase_member(session, vault, session.get_one(Member, member_id), lambda _: True)
        erase_prospect(session, session.get_one(Prospect, prospect_id))
    for person_id in (member_id, prospect_id):
        report(database, person_id, "off", 1)
    with database.read_only() as session:
        assert session.scalars(select(OptOut)).all() == []


def test_opt_out_under_a_merged_id_reaches_every_record_in_the_chain(membership: Client) -> None:
    first, second, remaining = (f"/members/{membership.post_member()['id']}" for _ in range(3))
    for duplicate, target in ((first, second), (second, remaining)):
        merge = {"into": target.removeprefix("/members/")}
        assert membership.send("POST", f"{duplicate}/merge", merge).ok
    system = membership.token(f"connection {SCOPES}")

    assert membership.post(f"{first}/opt-out", {"mail": True}, system)[0] == 200

    assert membership.get(remaining, system, PURPOSE)["mail_opted_out"] is True
    for duplicate in (second, first):
        assert membership.send("POST", f"{duplicate}/merge/void", {}).ok
    for path in (first, second, remaining):
        assert membership.get(path, system, PURPOSE)["mail_opted_out"] is True


def test_opt_out_under_a_merged_id_needs_the_remaining_records_unit(membership: Client) -> None:
    duplicate = f"/members/{membership.post_member(unit='1280')['id']}"
    remaining = membership.post_member(unit="1281")
    assert membership.send("POST", f"{duplicate}/merge", {"into": remaining["id"]}).ok

    def status_for(unit: str) -> int:
        token = membership.token(SCOPES, unit)
        return membership.post(f"{duplicate}/opt-out", {"mail": True}, token)[0]

    assert status_for("1280") == 403
    assert status_for("1281") == 200


def test_only_systems_get_the_flag_and_cannot_clear_it(membership: Client) -> None:
    member = membership.post_member()
    email = {"email": f"{uuid4().hex}@example.se"}
    path = f"/members/{member['id']}"
    system = membership.token(f"connection {SCOPES}")
    for method, suffix, body in (
        ("POST", "/opt-out", {"mail": True}),
        ("POST", "/opt-out", {"mail": False}),
        ("PATCH", "", email),
        ("POST", "/leave", {"left_on": "2024-06-01", "reason": "own_request"}),
        ("POST", "/rejoin", {"joined_on": "2024-07-01", "unit": "1280", "source": "digital"}),
    ):
        assert membership.send(method, path + suffix, body, system, PURPOSE).ok
    assert membership.get(path, system, PURPOSE)["mail_opted_out"] is True
    assert "mail_opted_out" not in membership.get(path, system)

    membership.appoint(member, "1280", "chair")
    person = Person(UUID(member["id"]), uuid4(), ("chair",), "SE", clock.now())
    officer = membership.token(SCOPES, "1280", subject=member["id"], person=person)
    post_prospect(membership)
    for url in (
        path,
        "/members",
        "/members/search",
        "/roles",
        "/prospects",
        "/fee-system/changes",
    ):
        for token in (system, officer):
            response = membership.with_purpose(url, email if "search" in url else None, token)
            assert response.ok, response.text
            assert ("mail_opted_out" in response.text) == (token == system), url


def test_exported_list_marks_the_members_who_want_no_mailings(
    any_database: Database, vault: Vault
) -> None:
    unsubscribed = seed_member(any_database, vault)
    report(any_database, unsubscribed, "off")
    told_an_officer = seed_member(any_database, vault)
    report(any_database, told_an_officer, "mail")
    resubscribed = seed_member(any_database, vault)
    report(any_database, resubscribed, "off")
    report(any_database, resubscribed, "on", hour=1)

    with any_database.read_only() as session:
        everybody = MemberListSelection(unit="SE")
        rows = export_rows(session, load_tree(session), vault, everybody, ["refuses_mail"])

    assert rows[unsubscribed] == [True]
    assert rows[told_an_officer] == [True]
    assert rows[resubscribed] == [False]
