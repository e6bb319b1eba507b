"""Merging a unit into another."""

from datetime import timedelta
from unittest.mock import Mock
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.contracts.recipients import AudienceRequest, AuthorityRequest
from infra.core.errors import Conflict, Forbidden, Invalid
from infra.database import Database
from infra.database.change_log import Action, ChangeEntry, recording
from infra.domain.organisation.units import load_tree
from infra.events.versions import raise_floor
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.vault import Vault
from services.membership.organisation.merges import merge_on_request, republish_outdated_members
from services.membership.organisation.units import lock_tree
from services.membership.register.correspondence.entrypoints import CorrespondenceEntrypoints
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.roles.models import HeldRole
from tests.membership.factories.mail import audience
from tests.membership.factories.members import (
    clear_outbox,
    leave,
    published_events,
    seed_member,
    stored_member,
    transfer,
)
from tests.membership.factories.officers import acting_as, officer
from tests.membership.factories.prospects import create_prospect, stored_prospect


def merge(database: Database, code: str, into: str) -> None:
    with database.transaction() as session:
        merge_on_request(session, lock_tree(session), code, into)


def holders(database: Database) -> set[UUID]:
    with database.read_only() as session:
        return set(session.scalars(select(HeldRole.member_id).filter_by(ended_on=None)))


def test_merge_moves_members_prospects_and_children(small_database: Database, vault: Vault) -> None:
    member_id = seed_member(small_database, vault, unit="0001")
    below_id = seed_member(small_database, vault, unit="0001-by")
    prospect = create_prospect(small_database, vault, unit="0001")
    clear_outbox(small_database)

    merge(small_database, "0001", "0003")

    assert stored_member(small_database, member_id).unit == "0003"
    assert stored_member(small_database, below_id).unit == "0001-by"
    moved = stored_prospect(small_database, prospect.id)
    assert moved.unit == "0003"
    assert moved.counted_in == "0001"
    with small_database.read_only() as session:
        tree = load_tree(session)
    assert tree.children("0003") == ["0001-by"]
    assert tree.check_known("0001").open is False
    names = [name for name, _ in published_events(small_database)]
    assert names == ["unit_changed", "member_transferred", "unit_changed", "unit_merged"]


def test_merge_logs_the_move_of_each_current_and_former_member(
    small_database: Database, vault: Vault
) -> None:
    current, former = (seed_member(small_database, vault, unit="0001") for _ in range(2))
    leave(small_database, former, clock.today() - timedelta(days=1))

    with recording(Action("merge_unit", "operator", "SE", is_person=False)):
        merge(small_database, "0001", "0003")

    with small_database.read_only() as session:
        for member_id in (current, former):
            query = select(ChangeEntry.effect, ChangeEntry.unit).filter_by(record=str(member_id))
            assert dict(session.execute(query).all()) == {"moved_out": "0001", "moved_in": "0003"}


def test_merge_after_a_failover_publishes_the_transfer_with_a_higher_revision(
    small_database: Database, vault: Vault
) -> None:
    member_id = seed_member(small_database, vault, unit="0001")
    with small_database.transaction() as session:
        raise_floor(session)

    merge(small_database, "0001", "0003")

    events = dict(published_events(small_database))
    revision = stored_member(small_database, member_id).event_revision
    assert "membership_voided" in events
    assert events["member_transferred"]["revision"] == revision


def test_members_who_are_republished_before_a_merge_are_not_republished_by_it(
    small_database: Database, vault: Vault
) -> None:
    seed_member(small_database, vault, unit="0001")
    with small_database.transaction() as session:
        raise_floor(session)

    republish_outdated_members(small_database, "0001")
    before = [name for name, _ in published_events(small_database)]
    merge(small_database, "0001", "0003")
    after = [name for name, _ in published_events(small_database)]

    assert before.count("membership_voided") == 1
    assert after.count("membership_voided") == 1


def test_audience_since_a_day_has_the_members_of_a_merged_unit(
    small_database: Database, vault: Vault
) -> None:
    asked = {seed_member(small_database, vault, unit=unit) for unit in ("0001", "0001-by")}
    seed_member(small_database, vault, unit="0003")

    merge(small_database, "0001", "0003")

    for days, expected in ((0, asked), (1, set())):
        since = clock.today() + timedelta(days=days)
        page = audience(small_database, units=["0001"], in_units_since=since)
        assert {*page.reachable, *page.no_address} == expected


def test_audience_since_a_day_lacks_a_member_who_had_left_before_the_merge(
    small_database: Database, vault: Vault
) -> None:
    member_id = seed_member(small_database, vault, unit="0001")
    merge(small_database, "0001", "0003")
    today = clock.today()
    leave(small_database, member_id, today - timedelta(days=1))
    with small_database.transaction() as session:
        request = RejoinRequest(unit="0003", joined_on=today, source="digital")
        rejoin_member(session, lock_tree(session), session.get_one(Member, member_id), request)

    page = audience(small_database, units=["0001"], in_units_since=today)

    assert [*page.reachable, *page.no_address] == []


def test_merge_ends_roles_that_it_leaves_behind(small_database: Database, vault: Vault) -> None:
    officer(small_database, vault, "chair", "0001", home="0001-by")
    officer(small_database, vault, "chair", "norr", home="0001")
    kept = {
        officer(small_database, vault, "chair", "0001-by", home="0001-by"),
        officer(small_database, vault, "registrar", "SE", home="0001"),
    }

    merge(small_database, "0001", "0003")

    assert holders(small_database) == kept


def test_district_chair_cannot_move_higher_holder(small_database: Database, vault: Vault) -> None:
    chair = officer(small_database, vault, "chair", "norr", home="0002")
    registrar = officer(small_database, vault, "registrar", "SE", home="0001")

    with acting_as(chair, "norr", "chair", reach="norr"):
        with pytest.raises(Forbidden):
            merge(small_database, "0001", "0002")
        assert stored_member(small_database, registrar).unit == "0001"
        merge(small_database, "0002", "0001")


def test_member_who_moved_today_is_merged_too(small_database: Database, vault: Vault) -> None:
    member_id = seed_member(small_database, vault, unit="0001")
    transfer(small_database, member_id, "0002", clock.today())
    transfer(small_database, member_id, "0001", clock.today())

    merge(small_database, "0001", "0002")

    assert stored_member(small_database, member_id).unit == "0002"
    with small_database.read_only() as session:
        moves = session.scalars(select(Transfer.to_unit).order_by(Transfer.id))
        assert list(moves) == ["0002"]


def test_successor_gets_population_once(database: Database) -> None:
    with database.read_only() as session:
        before = load_tree(session)

    merge(database, "1281", "1280")
    merge(database, "1281", "1280")

    with database.read_only() as session:
        after = load_tree(session).population("1280")
    assert after == sum(before.population(code) or 0 for code in ("1280", "1281"))
    with pytest.raises(Conflict):
        merge(database, "1281", "1282")


@pytest.mark.parametrize("into", ["0001", "syd", "0002", "nowhere"])
def test_successor_must_be_another_open_unit_of_same_kind(
    small_database: Database, into: str
) -> None:
    merge(small_database, "0002", "0003")

    with pytest.raises(Invalid) as refused:
        merge(small_database, "0001", into)

    assert set(refused.value.errors) == {"into"}


def test_mail_to_a_merged_unit_still_finds_its_recipients(
    small_database: Database, vault: Vault
) -> None:
    members = {
        seed_member(small_database, vault, unit=unit_code) for unit_code in ("0001", "0001-by")
    }
    merge(small_database, "0001", "0003")
    service = Mock(database=small_database, authorise_unit=lambda session, _: load_tree(session))
    page = CorrespondenceEntrypoints.internal_list_audience(
        service, AudienceRequest(units=["0001"])
    )
    assert set(page.ids) == members
    request = AuthorityRequest(author="samtal-cli", unit="0001", responsibilities=["mailings"])
    assert CorrespondenceEntrypoints.internal_get_authority(service, request).is_held
