"""Tests which calls welcome a member. `test_register.py` mixes calls with all other changes."""

from collections import Counter
from datetime import date, timedelta
from uuid import UUID, uuid4

import pytest

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security import context
from infra.security.caller import Person
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView
from services.membership.privacy.erasure import erase_member
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.welcome.calls import publish_welcomes
from services.membership.welcome.journeys import WelcomeCall, describe_journey
from services.membership.welcome.people_to_call import describe_people
from tests.membership.concurrency import locked
from tests.membership.factories.calls import call_member
from tests.membership.factories.changes import void_stored_call
from tests.membership.factories.members import published_events, seed_member
from tests.membership.factories.prospects import ask_prospect, create_prospect

pytestmark = pytest.mark.slow


def ago(days: int) -> date:
    return clock.today() - timedelta(days=days)


def welcomes(database: Database) -> list[tuple[UUID, str, date]]:
    """Return the published welcomes that have not been voided."""
    counts: Counter[tuple[UUID, str, date]] = Counter()
    for name, data in published_events(database):
        if name in ("member_welcomed", "welcome_voided"):
            key = UUID(data["member_id"]), data["unit"], date.fromisoformat(data["joined_on"])
            counts[key] += 1 if name == "member_welcomed" else -1
            assert counts[key] >= 0
    return list(counts.elements())


@pytest.mark.parametrize(
    ("source", "days", "count"), [("digital", 7, 1), ("digital", 8, 0), ("import", 0, 0)]
)
def test_call_within_seven_days_welcomes_unless_imported(
    database: Database, vault: Vault, source: str, days: int, count: int
) -> None:
    call_member(database, seed_member(database, vault, joined_on=ago(days), source=source), "later")
    assert len(welcomes(database)) == count


def test_membership_that_is_imported_history_has_no_welcome(
    database: Database, vault: Vault
) -> None:
    member = seed_member(database, vault, joined_on=ago(3))
    call_member(database, member, "reached")
    assert len(welcomes(database)) == 1

    with database.transaction() as session:
        stored = locked(session, Member, member)
        end_membership(session, stored, DepartureRequest(left_on=ago(0), reason="unpaid"))
        with publish_welcomes(session, stored):
            stored.unpublished_until = stored.left_on

    assert welcomes(database) == []


def test_welcome_is_voided_with_its_last_call(database: Database, vault: Vault) -> None:
    member = seed_member(database, vault, joined_on=ago(3))
    first, second = (call_member(database, member, answer) for answer in ("no_reply", "reached"))

    for call, count in ((first, 1), (second, 0), (second, 0)):
        with database.transaction() as session:
            void_stored_call(session, call.id)
        assert len(welcomes(database)) == count


def test_welcome_is_voided_after_the_deadline_is_shortened(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    call = call_member(database, seed_member(database, vault, joined_on=ago(6)), "reached")
    monkeypatch.setattr("services.membership.welcome.calls.WELCOME_WITHIN", timedelta(days=3))

    with database.transaction() as session:
        void_stored_call(session, call.id)
    assert welcomes(database) == []


def test_welcome_follows_a_corrected_joining_day(database: Database, vault: Vault) -> None:
    member = seed_member(database, vault, joined_on=ago(9))
    call_member(database, member, "reached")

    for days, expected in ((7, [(member, "1281", ago(7))]), (8, [])):
        with database.transaction() as session:
            request = CorrectionRequest(unit="1281", joined_on=ago(days))
            stored = session.get_one(Member, member)
            correct_membership(session, load_tree(session), stored, request, {})
        assert welcomes(database) == expected


def test_welcome_follows_a_merge_and_its_undo(database: Database, vault: Vault) -> None:
    duplicate = seed_member(database, vault, joined_on=ago(1))
    target = seed_member(database, vault, joined_on=ago(2), unit="1281")
    call_member(database, duplicate, "reached")

    with database.transaction() as session:
        merge_members(session, vault, duplicate, target, lambda _: None)
    assert welcomes(database) == [(target, "1281", ago(2))]
    with database.transaction() as session:
        void_merge(session, load_tree(session), vault, duplicate, lambda _: None)
    assert welcomes(database) == [(duplicate, "1280", ago(1))]


def test_backdated_rejoin_is_welcomed_and_survives_erasure(
    database: Database, vault: Vault
) -> None:
    member = seed_member(database, vault, joined_on=ago(90))
    call_member(database, member, "reached")

    with database.transaction() as session:
        end_membership(
            session,
            locked(session, Member, member),
            DepartureRequest(left_on=ago(50), reason="unpaid"),
        )
        request = RejoinRequest(unit="1281", joined_on=ago(2), source="digital")
        rejoin_member(session, load_tree(session), locked(session, Member, member), request)
        end_membership(
            session,
            locked(session, Member, member),
            DepartureRequest(left_on=ago(0), reason="own_request"),
        )
        erase_member(session, vault, locked(session, Member, member), allow_all_units)

    assert welcomes(database) == [(member, "1281", ago(2))]


def test_journey_tells_first_call_from_first_conversation(database: Database, vault: Vault) -> None:
    member = seed_member(database, vault, joined_on=ago(9))
    mistake = call_member(database, member, "reached", days_ago=9)
    for answer, days in (("reached", 1), ("no_reply", 6), ("later", 4), ("will_pay", 0)):
        call_member(database, member, answer, days)

    with database.transaction() as session:
        void_stored_call(session, mistake.id)
        step = describe_journey(session, session.get_one(Member, member)).welcome_call

    assert step == WelcomeCall(due_on=ago(2), called_on=ago(6), completed_on=ago(1))


def test_latest_call_names_the_caller(database: Database, vault: Vault) -> None:
    unit = "skane"
    name = "Vera Ringare"
    officer = seed_member(database, vault, name=name)
    member = seed_member(database, vault)
    prospect = create_prospect(database, vault).id
    person = Person(member_id=officer, session_id=uuid4(), roles=("welcome_officer",))
    with context.use_context(context.NOTHING.of(str(officer), "1280", person)):
        call_member(database, member, "reached")
        ask_prospect(database, prospect, clock.today())

    with context.use_context(context.NOTHING.of("reader", unit)), database.transaction() as session:
        view = MemberView(session, "reader", "Ringa", vault, whole=False)
        people = describe_people(view, load_tree(session), unit, [member, prospect], "list")

    assert [listed_person.call and listed_person.call.caller_name for listed_person in people] == [
        name,
        name,
    ]
