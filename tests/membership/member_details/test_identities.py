"""Tests that a person cannot be registered twice, individually or in a batch."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from cryptography.fernet import Fernet
from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy import delete, event, select

from infra.core.errors import Problem
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.identities import (
    IDENTIFYING_INDEXES,
    LIKELY_INDEXES,
    caller_unit,
    erase_identity_indexes,
    identity_indexes_of,
)
from services.membership.member_details.identity_changes import update_identity_indexes
from services.membership.member_details.matches import Duplicate, Erased
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.request_details import personal_part
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import BlindIndex, PersonalData, Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.register import new_memberships
from services.membership.register.departures import DepartureRequest, end_membership
from tests.membership.concurrency import locked
from tests.membership.factories.members import (
    Row,
    apply_units,
    count_members,
    join_request,
    leave,
    published_events,
    register_member,
    register_members,
    small_edition,
)
from tests.support.databases import new_database
from tests.support.example_counts import max_examples

NUMBER = "198001021230"


def refused(database: Database, vault: Vault, request: MemberRequest) -> Duplicate:
    """Assert that registration raises Duplicate and changes nothing. Return the error."""
    members_before = count_members(database)
    events_before = published_events(database)
    with pytest.raises(Duplicate) as found:
        register_member(database, vault, request)
    assert count_members(database) == members_before
    assert published_events(database) == events_before
    return found.value


@pytest.mark.parametrize(
    ("same", "field"),
    [
        ({"personal_number": NUMBER}, "personal_number"),
        ({"name": "Åsa Öberg", "email": "asa@example.se"}, "email"),
        ({"name": "Åsa Öberg", "phone": "+46701234567"}, "phone"),
    ],
)
def test_same_person_cannot_join_twice(
    database: Database, vault: Vault, same: Row, field: str
) -> None:
    member = register_member(database, vault, join_request(**same)).value

    duplicate = refused(database, vault, join_request(**same))

    assert set(duplicate.errors) == {field}
    assert duplicate.errors[field][0].startswith("A present or former member has this")
    assert duplicate.member_id == member.id
    for told in same.values():
        assert told not in str(duplicate) + str(duplicate.errors)


def test_duplicates_are_matched_by_personal_number_first(database: Database, vault: Vault) -> None:
    other = join_request()
    register_member(database, vault, other)
    member = register_member(database, vault, join_request(personal_number=NUMBER)).value

    duplicate = refused(database, vault, replace(other, id=uuid4(), personal_number=NUMBER))

    # The name and contact details match a different member, so the error must not mention them.
    assert set(duplicate.errors) == {"personal_number"}
    assert duplicate.member_id == member.id


def test_namesakes_with_different_personal_numbers_can_share_phone(
    database: Database, vault: Vault
) -> None:
    shared: Row = {"name": "Lars Provsson", "email": None, "phone": "+46401234567"}
    numbers = ("195001019818", "198001019820")

    outcomes = register_members(
        database, vault, [join_request(**shared, personal_number=number) for number in numbers]
    )

    assert [outcome.created for outcome in outcomes] == [True, True]
    assert set(refused(database, vault, join_request(**shared)).errors) == {"phone"}


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ({"name": "Åsa Öberg"}, {"name": " ÅSA  ÖBERG"}),
        ({"email": "asa@example.se"}, {"email": "Asa@example.se"}),
    ],
)
def test_duplicate_detection_ignores_case_and_spacing(
    database: Database, vault: Vault, first: Row, second: Row
) -> None:
    same = {"name": "Åsa Öberg", "email": "asa@example.se"}
    register_member(database, vault, join_request(**{**same, **first}))

    assert set(refused(database, vault, join_request(**{**same, **second})).errors) == {"email"}


@pytest.mark.parametrize(
    "same",
    [
        {"email": "familjen@example.se"},
        {"phone": "+4681234567"},
        {"name": "Anna Andersson"},
        {"name": "Anna Andersson", "birth_date": date(1980, 1, 2)},
        {"name": "Anna Andersson", "email": None, "phone": None, "personal_number": None},
    ],
)
def test_sharing_only_one_detail_does_not_make_members_duplicates(
    database: Database, vault: Vault, same: Row
) -> None:
    assert register_member(database, vault, join_request(**same)).is_new
    assert register_member(database, vault, join_request(**same)).is_new


def test_duplicate_error_is_identical_for_current_and_former_members(
    database: Database, vault: Vault
) -> None:
    member = register_member(database, vault, join_request(personal_number=NUMBER)).value
    while_a_member = refused(database, vault, join_request(personal_number=NUMBER))
    leave(database, member.id, date(2024, 9, 1), "unpaid")

    duplicate = refused(database, vault, join_request(personal_number=NUMBER))

    assert duplicate.errors == while_a_member.errors
    assert "rejoin" in duplicate.errors["personal_number"][0]
    assert duplicate.member_id == member.id


def test_replayed_registration_is_not_rejected_as_duplicate(
    database: Database, vault: Vault
) -> None:
    request = join_request(personal_number=NUMBER)
    register_member(database, vault, request)

    assert register_member(database, vault, request).is_new is False
    assert register_members(database, vault, [request] * 3)[2].problem is None


def test_batch_accepts_only_first_of_two_duplicates(database: Database, vault: Vault) -> None:
    one = join_request(personal_number=NUMBER)
    batch = [
        join_request(),
        one,
        join_request(),
        replace(join_request(), personal_number=NUMBER),
        one,
    ]

    outcomes = register_members(database, vault, batch)

    assert [o.created for o in outcomes] == [True, True, True, False, False]
    problem = outcomes[3].problem
    assert isinstance(problem, Duplicate)
    assert set(problem.errors) == {"personal_number"}
    assert problem.member_id == one.id
    assert outcomes[4].problem is None
    assert outcomes[4].value is not None
    assert count_members(database) == 3
    assert len(published_events(database)) == 3


def test_rejected_batch_item_does_not_block_later_items(database: Database, vault: Vault) -> None:
    stored = join_request()
    register_member(database, vault, stored)
    like_both = join_request(name=stored.name, email=stored.email, personal_number=NUMBER)

    outcomes = register_members(database, vault, [like_both, join_request(personal_number=NUMBER)])

    assert [o.created for o in outcomes] == [False, True]


def test_rejected_registration_stores_no_blind_indexes(database: Database, vault: Vault) -> None:
    taken = join_request()
    other = join_request()
    register_member(database, vault, taken)

    outcomes = register_members(database, vault, [replace(other, id=taken.id)])

    assert isinstance(outcomes[0].problem, Problem)
    assert register_member(database, vault, other).is_new


# SQLite takes 32,766 values in a statement, and a thousand members have a few more.
@pytest.mark.parametrize(("strangers", "most"), [(1, 1), (900, 1), (1000, 2)])
def test_statement_count_does_not_grow_with_batch_size(
    database: Database, vault: Vault, strangers: int, most: int
) -> None:
    seen: list[str] = []

    @event.listens_for(database.engine, "before_cursor_execute")
    def note(_c: Any, _cur: Any, statement: str, *_: Any) -> None:
        seen.append(statement)

    register_members(database, vault, [join_request() for _ in range(strangers)])

    assert (
        len([statement for statement in seen if "member" in statement and "SELECT" in statement])
        == 5
    )
    assert len([statement for statement in seen if "INSERT INTO member " in statement]) == most


VAULT = Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for all examples"))


@pytest.fixture(scope="module")
def shared(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Database]:
    """One database shared by all Hypothesis examples. Each example empties it first."""
    folder = tmp_path_factory.mktemp("blind_indexes")
    made = new_database(f"sqlite:///{folder}/membership.db", "membership")
    with made.transaction() as session:
        apply_units(session, small_edition())
    yield made
    made.close()


def some_people() -> st.SearchStrategy[list[Row]]:
    """Generate short lists of people whose details often overlap."""
    told = st.fixed_dictionaries(
        {
            "name": st.sampled_from(["Anna", "ANNA", "Bo"]),
            "email": st.sampled_from([None, "a@example.se", "b@example.se"]),
            "phone": st.sampled_from([None, "+46701234567", "+46701234568"]),
            "personal_number": st.sampled_from([None, NUMBER, "198101011230"]),
        }
    )
    return st.lists(told, min_size=1, max_size=8)


def joined_by(told: list[Row]) -> list[bool]:
    """Predict which people would be accepted if they joined one at a time."""
    number_of: dict[Any, str | None] = {}
    found = []
    for person in told:
        name = person["name"].casefold()
        number = person["personal_number"]
        keys = {(name, person["email"]), (name, person["phone"])}
        shared = [number_of[key] for key in keys if key[1] is not None and key in number_of]
        is_known = any(None in (number, other) or number == other for other in shared)
        found.append(not is_known and (number is None or number not in number_of))
        if found[-1]:
            number_of.setdefault(number, number)
            for key in keys:
                number_of.setdefault(key, number)
    return found


@max_examples(150)
@given(told=some_people(), data=st.data())
def test_batch_and_individual_registration_reject_the_same_duplicates(
    shared: Database, told: list[Row], data: st.DataObject
) -> None:
    stored = data.draw(st.integers(0, len(told)))
    requests = [join_request(unit="0001", **person) for person in told]
    with shared.transaction() as session:
        session.execute(delete(Member))
        tree = lock_tree(session)
        outcomes = new_memberships.join_all(session, tree, requests[:stored], VAULT)
        outcomes += new_memberships.join_all(session, tree, requests[stored:], VAULT)

    assert [outcome.created for outcome in outcomes] == joined_by(told)
    for outcome in outcomes:
        assert outcome.created == (outcome.problem is None)


def blind_indexes_of(database: Database, member_id: UUID) -> dict[str, bytes | None]:
    """Return all of the member's blind indexes."""
    columns = [getattr(Member, name) for name in IDENTIFYING_INDEXES + LIKELY_INDEXES]
    with database.read_only() as session:
        found = session.execute(select(*columns).where(Member.id == member_id)).one()
        return dict(found._mapping)


def renew(database: Database, vault: Vault, member: Member, **changes: Any) -> None:
    """Recompute the member's blind indexes with `changes` applied to their details."""
    with database.transaction() as session:
        personal: PersonalData = vault.decrypt(member.personal) | changes
        update_identity_indexes(session, vault, member.id, personal, caller_unit())


def test_duplicate_check_uses_new_details_after_update(database: Database, vault: Vault) -> None:
    request = join_request()
    member = register_member(database, vault, request).value

    renew(database, vault, member, email="ny@example.se", phone=None)

    before = replace(join_request(), name=request.name, email=request.email)
    assert register_member(database, vault, before).is_new
    now = replace(join_request(), name=request.name, email="ny@example.se")
    assert refused(database, vault, now).member_id == member.id


def test_unchanged_details_leave_indexes_unchanged(database: Database, vault: Vault) -> None:
    member = register_member(
        database, vault, join_request(personal_number=NUMBER, member_number="7")
    ).value
    before = blind_indexes_of(database, member.id)

    renew(database, vault, member)

    assert blind_indexes_of(database, member.id) == before
    assert None not in before.values()


def test_member_cannot_take_personal_number_of_another_member(
    database: Database, vault: Vault
) -> None:
    other = register_member(database, vault, join_request(personal_number=NUMBER)).value
    member = register_member(database, vault, join_request()).value
    before = blind_indexes_of(database, member.id)

    with pytest.raises(Duplicate) as found:
        renew(database, vault, member, personal_number=NUMBER)

    assert set(found.value.errors) == {"personal_number"}
    assert found.value.member_id == other.id
    assert blind_indexes_of(database, member.id) == before


def test_person_can_register_again_after_indexes_are_erased(
    database: Database, vault: Vault
) -> None:
    request = join_request(personal_number=NUMBER)
    member = register_member(database, vault, request).value

    with database.transaction() as session:
        erase_identity_indexes(session, member.id)

    assert set(blind_indexes_of(database, member.id).values()) == {None}
    assert register_member(database, vault, replace(request, id=uuid4())).is_new


def test_blind_indexes_differ_between_keys(database: Database, vault: Vault) -> None:
    other = Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"another key"))
    person = personal_part(join_request(personal_number=NUMBER, member_number="7"))

    ours = identity_indexes_of(vault, person)
    theirs = identity_indexes_of(other, person)

    assert len({*ours.values(), *theirs.values()}) == 2 * len(IDENTIFYING_INDEXES + LIKELY_INDEXES)


def test_duplicate_personal_number_is_rejected_when_request_has_no_id(
    database: Database, vault: Vault
) -> None:
    number = "198001021230"
    first = replace(join_request(personal_number=number), id=None)
    other = replace(join_request(personal_number=number, name="En annan"), id=None)
    for batch in ([first, other], [other]):
        with database.transaction() as session:
            outcomes = new_memberships.join_all(session, load_tree(session), batch, vault)
        problem = outcomes[-1].problem
        assert problem is not None
        assert list(problem.errors) == ["personal_number"]
    with database.transaction() as session:
        assert not new_memberships.join_all(session, load_tree(session), [first], vault)[0].created


def test_erased_person_gets_new_id_when_joining_again(database: Database, vault: Vault) -> None:
    request = join_request(personal_number="198001021230", id=None)
    with database.transaction() as session:
        member = new_memberships.join(session, load_tree(session), request, vault).value
        end_membership(
            session,
            locked(session, Member, member.id),
            DepartureRequest(left_on=clock.today(), reason="own_request"),
        )
        erase_member(session, vault, locked(session, Member, member.id), allow_all_units)
    with database.transaction() as session:
        with pytest.raises(Erased):
            new_memberships.join(session, load_tree(session), request, vault)
        request = replace(request, joined_on=clock.today())
        again = new_memberships.join(session, load_tree(session), request, vault)
    assert again.is_new
    assert again.value.id != member.id
