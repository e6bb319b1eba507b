"""Tests what mail learns about members and prospects."""

from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update

from infra.database import Database
from infra.localisation import clock
from services.membership.joining.applications.settings import JoiningRulePatch, change_rule
from services.membership.joining.prospects.retention import delete_old_prospects, withdraw_prospect
from services.membership.member_details.access_log import Access
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member
from services.membership.register.merging.merges import merge_members
from services.membership.roles.models import HeldRole
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import (
    STARTED,
    create_role,
    elected_office_request,
    role_request,
)
from tests.membership.factories.mail import audience, recipients
from tests.membership.factories.members import create_member, leave, seed_member
from tests.membership.factories.prospects import create_prospect

pytestmark = pytest.mark.slow


def test_audience_has_current_members_of_units_and_list(database: Database, vault: Vault) -> None:
    old = seed_member(database, vault)
    new = seed_member(database, vault, unit="1281", joined_on=clock.today())
    without = seed_member(database, vault, email=None)
    elsewhere = seed_member(database, vault, unit="0180")
    leave(database, seed_member(database, vault), clock.today())

    page = audience(database, units=["skane"])

    assert page.reachable == sorted([old, new])
    assert page.no_address == [without]
    assert page.next is None
    assert audience(database, units=["1281", "0180"]).reachable == sorted([new, elsewhere])
    assert audience(database, member_list="new").reachable == [new]
    assert audience(database, units=["skane"], member_ids=[old, elsewhere]).reachable == [old]
    assert audience(database, units=[]).reachable == []


def test_audience_pages_contain_each_member_once(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        "services.membership.register.correspondence.audience.AUDIENCE_PAGE_SIZE", 2
    )
    ids = sorted(seed_member(database, vault) for _ in range(3))

    first = audience(database)
    second = audience(database, after=first.next)

    assert first.reachable == ids[:2]
    assert second.reachable == ids[2:]
    assert second.next is None


def test_first_name_follows_surname_with_comma(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, name="von Öberg, Åsa Maria", email="asa@example.se")
    assert recipients(database, vault, member_id).recipients[0].first_name == "Åsa"


def test_reading_an_address_is_in_the_access_log(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, name="Åsa Maria Öberg", email="åsa@exämpel.se")
    without = seed_member(database, vault, email=None)
    prospect = create_prospect(database, vault)

    response = recipients(database, vault, member_id, without, prospect.id)

    assert [(recipient.first_name, recipient.email) for recipient in response.recipients] == [
        ("Åsa", "åsa@exämpel.se"),
        (None, "nyfiken@example.se"),
    ]
    assert [tuple(vars(person).values()) for person in response.unreachable] == [
        (without, "no_address")
    ]
    with database.read_only() as session:
        log = session.execute(select(Access.member_id, Access.purpose, Access.what)).all()
    assert [tuple(row) for row in log] == [(member_id, "Utskick", "mail")]


def test_people_who_are_gone_are_not_members(any_database: Database, vault: Vault) -> None:
    database = any_database
    left, dead, erased, merged, target = (seed_member(database, vault) for _ in range(5))
    withdrawn, deleted, joined = (create_prospect(database, vault).id for _ in range(3))
    for member_id in (left, erased, create_member(database, vault, prospect_id=joined).id):
        leave(database, member_id, clock.today())
    leave(database, dead, clock.today(), "death")
    with database.transaction() as session:
        erase_member(session, vault, locked(session, Member, erased), lambda _: True)
        merge_members(session, vault, merged, target, lambda _: None)
        withdraw_prospect(session, withdrawn)
        delete_old_prospects(session, date.max)
    ids = (left, dead, erased, merged, withdrawn, deleted, joined, uuid4())

    response = recipients(database, vault, *ids)

    assert {person.person_id: person.obstacle for person in response.unreachable} == dict.fromkeys(
        ids, "not_member"
    )


def test_prospect_who_joined_is_reached_as_member(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)
    seed_member(database, vault, prospect_id=prospect.id, email="ny@example.se")

    (recipient,) = recipients(database, vault, prospect.id).recipients

    assert recipient.person_id == prospect.id
    assert recipient.email == "ny@example.se"


def test_prospect_who_joined_is_told_the_members_fee(database: Database, vault: Vault) -> None:
    prospect = create_prospect(database, vault)
    seed_member(database, vault, prospect_id=prospect.id, paid_until=date(2024, 12, 31))
    with database.transaction() as session:
        change_rule(session, JoiningRulePatch(fee_text="200 kr"))

    (recipient,) = recipients(database, vault, prospect.id).recipients

    assert recipient.fee.fee_text == "200 kr"


def test_mail_despite_departure_skips_only_the_dead(database: Database, vault: Vault) -> None:
    current, left, dead = (seed_member(database, vault) for _ in range(3))
    leave(database, left, clock.today())
    leave(database, dead, clock.today(), "death")

    response = recipients(database, vault, current, left, dead, despite_departure=True)

    assert [recipient.person_id for recipient in response.recipients] == [current, left]


def test_board_and_holders_are_selected_by_role(database: Database, vault: Vault) -> None:
    def holder(role: str, unit: str, home: str = "1280") -> UUID:
        member_id = seed_member(database, vault, unit=home)
        create_role(database, role_request(member_id, role=role, unit=unit))
        return member_id

    chair = holder("chair", "1280")
    guest = holder("treasurer", "1280")
    district_chair = holder("chair", "skane")
    former = holder("secretary", "1280")
    holder("nominating_committee", "1280")
    holder("chair", "0180", "0180")
    elected = seed_member(database, vault)
    councillor = seed_member(database, vault)
    for member_id, sphere in ((elected, "party"), (councillor, "public")):
        create_role(database, elected_office_request(member_id, unit="1280", sphere=sphere))
    with database.transaction() as session:
        session.execute(update(HeldRole).filter_by(member_id=former).values(ended_on=STARTED))
        session.execute(update(Member).filter_by(id=guest).values(unit="1281"))

    board = audience(database, units=["1280"], member_list="board")
    assert board.reachable == sorted([chair, guest, elected])
    assert audience(database, units=["skane"], member_list="board").reachable == [district_chair]
    assert audience(database, units=["skane"], role="chair").reachable == [chair]


def test_housemates_are_the_units_members_at_the_address(database: Database, vault: Vault) -> None:
    own, spouse, left = (
        seed_member(database, vault, name=f"{name} Berg", email="berg@example.se")
        for name in ("Ada", "Bo", "Cia")
    )
    leave(database, left, clock.today())
    seed_member(database, vault, unit="1281", email="berg@example.se")
    people = recipients(database, vault, own, seed_member(database, vault)).recipients
    assert [recipient.housemate_ids for recipient in people] == [[spouse], []]
