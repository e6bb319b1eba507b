"""Tests who is on the voting roll of a day, and that making it counts as an export."""

from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.caller import Person
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.lists.voting_roll import RollQuery, VotingRoll, read_roll
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from tests.membership.client import Client, token_of_role
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.members import leave, seed_member, transfer

pytestmark = pytest.mark.slow


def day(offset: int) -> date:
    return clock.today() + timedelta(days=offset)


def roll(database: Database, vault: Vault, offset: int, reach: str = "SE") -> VotingRoll:
    with database.read_only() as session:
        tree = load_tree(session)
        query = RollQuery(unit="1280", day=day(offset))
        return read_roll(session, tree, vault, query, lambda unit: tree.within(unit, reach))


def test_roll_has_the_members_of_its_day(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    def member(name: str, **changes: Any) -> UUID:
        return seed_member(database, vault, name=name, **changes)

    def names(voting_roll: VotingRoll) -> list[str]:
        return [voter.name for voter in voting_roll.voters]

    member("Joined", joined_on=day(-5))
    transfer(database, member("In", unit="1281"), "1280", day(-5))
    transfer(database, member("Out"), "1281", day(-5))
    erased = member("Erased")
    rejoined = member("Rejoined")
    stays = member("Stays")
    left = member("Left")
    left_on = day(-5)
    with monkeypatch.context() as patch:
        patch.setattr(clock, "today", lambda: left_on)
        for member_id in (left, erased, rejoined):
            leave(database, member_id, left_on)
    Changes(database, vault).erase(erased)
    Changes(database, vault).merge(member("Duplicate"), stays)
    with database.transaction() as session:
        again = RejoinRequest(unit="1280", joined_on=day(-2), source="digital")
        rejoin_member(session, load_tree(session), locked(session, Member, rejoined), again)

    voting_roll = roll(database, vault, -6)
    assert names(voting_roll) == ["Left", "Out", "Rejoined", "Stays"]
    assert voting_roll.unnamed == 1
    voting_roll = roll(database, vault, -6, reach="1280")
    assert names(voting_roll) == ["Left", "Rejoined", "Stays"]
    assert voting_roll.unnamed == 2
    voting_roll = roll(database, vault, -5)
    assert names(voting_roll) == ["In", "Joined", "Stays"]
    assert voting_roll.unnamed == 0
    voting_roll = roll(database, vault, 4)
    assert names(voting_roll) == ["In", "Joined", "Rejoined", "Stays"]
    assert voting_roll.unnamed == 0


def test_backdated_departure_changes_no_past_roll(any_database: Database, vault: Vault) -> None:
    database = any_database
    seed_member(database, vault, name="Imported", left_on=day(-50), reason="unpaid")
    for name in ("Ended", "Returned"):
        member_id = seed_member(database, vault, name=name)
        with database.transaction() as session:
            locked(session, Member, member_id).is_fee_exempt = name == "Returned"
        leave(database, member_id, day(-50))
    with database.transaction() as session:
        again = RejoinRequest(unit="1280", joined_on=day(0), source="digital")
        rejoin_member(session, load_tree(session), locked(session, Member, member_id), again)

    def marks(offset: int) -> dict[str, bool]:
        return {voter.name: voter.is_fee_exempt for voter in roll(database, vault, offset).voters}

    assert marks(-9) == {"Ended": False, "Returned": True}
    assert marks(0) == {"Returned": False}


def test_roll_marks_whose_fee_covers_its_day(database: Database, vault: Vault) -> None:
    for name, paid_until in (("Åsa", day(9)), ("Bo", day(10)), ("Cia", None)):
        seed_member(database, vault, name=name, paid_until=paid_until)

    marks = [(voter.name, voter.has_paid) for voter in roll(database, vault, 10).voters]

    assert marks == [("Bo", True), ("Cia", None), ("Åsa", False)]


def test_pseudonymised_member_counts_only_under_the_code_name(
    database: Database, vault: Vault
) -> None:
    member_id = seed_member(database, vault)
    transfer(database, member_id, "1281", day(-5))
    with database.transaction() as session:
        pseudonymise(session, load_tree(session), vault, locked(session, Member, member_id))

    assert roll(database, vault, -6) == VotingRoll(day=day(-6), voters=[], unnamed=0)


def test_distant_day_is_refused(database: Database, vault: Vault) -> None:
    with pytest.raises(Invalid) as refusal:
        roll(database, vault, -400)

    assert list(refusal.value.errors) == ["day"]


def test_roll_needs_a_passkey_and_is_audited(membership: Client) -> None:
    member = membership.post_member(name="Siv Röst")
    stale = Person(uuid4(), uuid4(), (), None, clock.now() - timedelta(hours=1))
    token = membership.token("membership:roll", "1280", subject=str(stale.member_id), person=stale)
    assert membership.with_purpose("/voting-roll", token=token).json()["type"] == (
        "confirmation_needed"
    )

    made = membership.with_purpose("/voting-roll", token=token_of_role("secretary")).json()

    assert [voter["name"] for voter in made["voters"]] == ["Siv Röst"]
    audit = membership.with_purpose("/audit?unit=1280").json()["items"]
    assert [entry["kind"] for entry in audit] == ["list_exported"]
    accesses = membership.get("/me/access-log", membership.sign_in(member))["items"]
    assert [access["what"] for access in accesses] == ["export"]
