"""Tests the flags that mail's events leave on members and prospects."""

from dataclasses import replace
from datetime import date, timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import func, select

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from services.membership.joining.prospects.retention import withdraw_prospect
from services.membership.member_details.bounces import BouncedAddress, remove_bounces
from services.membership.member_details.contact_flags import CallChoice
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.identity_changes import update_identity_indexes
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from services.membership.register.merging.merges import merge_members
from services.membership.register.opt_outs.contact_updates import (
    ConfirmedAddress,
    clear_confirmed_bounces,
)
from services.membership.welcome.people_to_call import describe_people
from tests.membership.concurrency import locked
from tests.membership.factories.calls import lists
from tests.membership.factories.mail import (
    audience,
    bounce,
    bounce_of,
    choose_calls,
    handle_bounces,
    recipients,
)
from tests.membership.factories.members import create_member, leave, seed_member
from tests.membership.factories.prospects import create_prospect

pytestmark = pytest.mark.slow


def flags(database: Database, person_id: UUID) -> set[str]:
    """Return the flags that the call list shows for the person."""
    with database.read_only() as session:
        view = MemberView(session, "test", None, None, whole=False)
        (person,) = describe_people(view, load_tree(session), "SE", [person_id], "list")
    return {name for name in ("email_bounced", "do_not_call") if getattr(person, name)}


def count_rows(database: Database) -> int:
    with database.read_only() as session:
        counts = (select(func.count()).select_from(table) for table in (BouncedAddress, CallChoice))
        return sum(session.execute(count).scalar_one() for count in counts)


def change_address(database: Database, vault: Vault, member_id: UUID) -> None:
    with database.transaction() as session:
        update_identity_indexes(
            session, vault, member_id, {"email": f"{uuid4()}@example.se"}, caller_unit()
        )


def test_bounced_address_is_flagged_and_gets_no_mail(any_database: Database, vault: Vault) -> None:
    member_id = seed_member(any_database, vault, email="delad@example.se")
    relative = seed_member(any_database, vault, email="delad@example.se")
    ids = (member_id, create_prospect(any_database, vault).id)
    bounces = [bounce_of(any_database, vault, person_id) for person_id in ids]

    handle_bounces(any_database, *bounces, *bounces)

    assert [flags(any_database, person_id) for person_id in ids] == [{"email_bounced"}] * 2
    unreachable = recipients(any_database, vault, *ids).unreachable
    assert [person.obstacle for person in unreachable] == ["bounced_before"] * 2
    page = audience(any_database, member_ids=[member_id, relative])
    assert page.bounced_before == [member_id]
    assert page.reachable == [relative]


def test_new_address_is_not_flagged_in_either_order(database: Database, vault: Vault) -> None:
    early = seed_member(database, vault)
    late = seed_member(database, vault)
    bounce(database, vault, early)
    late_bounce = bounce_of(database, vault, late)

    for member_id in (early, late):
        change_address(database, vault, member_id)
    handle_bounces(database, late_bounce)

    assert audience(database).reachable == sorted([early, late])


def test_only_later_mail_brings_a_removed_flag_back(any_database: Database, vault: Vault) -> None:
    member_id = seed_member(any_database, vault)
    earlier = bounce_of(any_database, vault, member_id)
    handle_bounces(any_database, earlier)
    with any_database.transaction() as session:
        remove_bounces(session, person_id=member_id)

    handle_bounces(any_database, earlier)
    assert flags(any_database, member_id) == set()
    handle_bounces(any_database, replace(earlier, since=clock.now()))
    assert flags(any_database, member_id) == {"email_bounced"}


def test_code_removes_the_flags_of_its_address_only(database: Database, vault: Vault) -> None:
    couple = [seed_member(database, vault, email="delad@example.se") for _ in range(2)]
    moved = seed_member(database, vault)
    proofs = [bounce_of(database, vault, member_id) for member_id in (couple[0], moved)]
    change_address(database, vault, moved)
    for member_id in (*couple, moved):
        bounce(database, vault, member_id)

    with database.transaction() as session:
        confirmed = [
            ConfirmedAddress(member_id=e.person_id, address_id=e.address_id) for e in proofs
        ]
        clear_confirmed_bounces(session, confirmed)

    page = audience(database)
    assert page.reachable == sorted(couple)
    assert page.bounced_before == [moved]


def test_code_leaves_the_flag_of_a_member_in_another_unit(database: Database, vault: Vault) -> None:
    real, invented = (
        seed_member(database, vault, email="delad@example.se", unit=unit)
        for unit in ("0180", "1280")
    )
    proof = bounce_of(database, vault, real)
    bounce(database, vault, invented)

    with database.transaction() as session:
        clear_confirmed_bounces(
            session, [ConfirmedAddress(member_id=real, address_id=proof.address_id)]
        )

    assert flags(database, invented) == {"email_bounced"}


def test_bounce_follows_join_and_merge_in_either_order(database: Database, vault: Vault) -> None:
    for is_late in (False, True):
        email = f"{uuid4()}@example.se"
        prospect_id = create_prospect(database, vault, email=email).id
        event = bounce_of(database, vault, prospect_id)
        if not is_late:
            handle_bounces(database, event)
        duplicate = seed_member(database, vault, prospect_id=prospect_id, email=email)
        target = seed_member(database, vault, email=None)
        with database.transaction() as session:
            merge_members(session, vault, duplicate, target, lambda _: None)
        if is_late:
            handle_bounces(database, event)

        assert flags(database, target) == {"email_bounced"}


def test_highest_version_of_call_choice_wins(any_database: Database, vault: Vault) -> None:
    member_id = seed_member(any_database, vault)

    choose_calls(any_database, member_id, 1, 3, 2, 3)
    assert flags(any_database, member_id) == {"do_not_call"}
    choose_calls(any_database, member_id, 4, 1)
    assert flags(any_database, member_id) == set()


def test_do_not_call_leaves_the_lists_to_call(database: Database, vault: Vault) -> None:
    yesterday = clock.today() - timedelta(days=1)
    member_id = seed_member(database, vault, joined_on=yesterday, paid_until=yesterday)
    prospect_id = create_prospect(database, vault).id
    overdue = yesterday - timedelta(days=PROGRAMME.fees.grace_days)
    veteran_id = seed_member(database, vault, joined_on=date(2020, 1, 1), paid_until=overdue)
    before = {"prospects": [prospect_id], "newcomers": [member_id], "fees": [veteran_id]}
    assert lists(database) == before

    for person_id in (member_id, veteran_id, prospect_id):
        choose_calls(database, person_id, 1)
    assert lists(database) == {}
    assert flags(database, prospect_id) == {"do_not_call"}

    for person_id in (member_id, veteran_id, prospect_id):
        choose_calls(database, person_id, 2)
    assert lists(database) == before


def test_flags_are_exported_and_stay_erased(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    prospect_id = create_prospect(database, vault).id
    bounces = [bounce_of(database, vault, person_id) for person_id in (member_id, prospect_id)]

    def report() -> None:
        handle_bounces(database, *bounces)
        for person_id in (member_id, prospect_id, uuid4()):
            choose_calls(database, person_id, 1)

    report()
    assert count_rows(database) == 4
    leave(database, member_id, clock.today())
    with database.transaction() as session:
        exported = export_member(session, vault, member_id)["contact_flags"]
        erase_member(session, vault, locked(session, Member, member_id), lambda _: True)
        withdraw_prospect(session, prospect_id)
    report()

    assert exported == [
        {"kind": "bounced_address", "removed_at": None},
        {"kind": "call_choice", "do_not_call": True},
    ]
    assert count_rows(database) == 0


def test_prospect_with_members_id_cannot_erase_flags(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    choose_calls(database, member_id, 1)
    create_prospect(database, vault, id=member_id)

    with database.transaction() as session:
        withdraw_prospect(session, member_id)

    assert flags(database, member_id) == {"do_not_call"}


def test_prospect_with_members_id_cannot_join(database: Database, vault: Vault) -> None:
    # Mail would give the new member the other member's choices and unsubscribe links.
    prospect = create_prospect(database, vault, id=create_member(database, vault).id)
    with pytest.raises(Invalid):
        create_member(database, vault, prospect_id=prospect.id)
