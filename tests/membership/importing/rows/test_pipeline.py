"""Tests how the register import creates members, updates them and rejects rows."""

from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest

from infra.database import Database
from infra.localisation import clock
from services.membership.importing.register_row import ROW_ONLY_FIELDS, RegisterRow
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree, register_unit
from services.membership.register.updates import update_member
from tests.membership.concurrency import locked
from tests.membership.factories.imports import DEPARTURE, Register
from tests.membership.factories.members import Row, personal_number_of, unit_request

TODAY = clock.today().isoformat()


@pytest.fixture
def register(database: Database, vault: Vault) -> Register:
    return Register(database, vault)


def person(**changes: Any) -> Row:
    row = {"member_number": "7003", "name": "Ulf Provsson", "unit": "1266"}
    return {**row, "joined_on": "2020-01-01", **changes}


CHANGED_VALUES: list[Row] = [
    {"name": "Ulf Provberg"},
    {"email": "ulf@example.org"},
    {"phone": "070-174 06 20"},
    {"street": "Provgatan 1", "postal_code": "21119", "city": "Malmö"},
    {"postal_code": "10115", "country": "DE"},
    {"language": "en"},
    {"gender": "woman"},
    {"personal_number": personal_number_of("19600101")},
    {"birth_date": "1960-01-01"},
    {"union": {"organisation": "Kommunal", "consent_at": "2024-05-06T12:00:00Z"}},
    {"affiliations": ["ssu"]},
    {"interests": ["skola"]},
    {"competences": ["ekonomi"]},
    {"paid_until": "2030-12-31"},
    {"unit": "0180"},
    {"joined_on": "2021-02-02"},
    {"source": "union"},
    DEPARTURE,
]


def test_every_updatable_field_has_test_case() -> None:
    covered = {name for changes in CHANGED_VALUES for name in changes}
    covered.add("recruited_by")  # In test_recruiters.py, since it needs a whole file.
    assert covered | {"id", "member_number", *ROW_ONLY_FIELDS} == set(
        RegisterRow.__dataclass_fields__
    )


@pytest.mark.parametrize("changes", CHANGED_VALUES, ids="-".join)
def test_changed_field_is_applied_once(register: Register, changes: Row) -> None:
    register.add(person())

    assert [register.status(person(**changes)) for _ in range(2)] == [
        "ended" if changes == DEPARTURE else "changed",
        "unchanged",
    ]


def test_row_with_another_id_is_rejected_whole(register: Register) -> None:
    member = register.add(person())

    assert list(register.errors(person(unit="0180", id=str(uuid4())))) == ["id"]
    assert register.read(member).unit == "1266"


@pytest.mark.parametrize(
    ("stored", "row", "status", "findings"),
    [
        ({}, {"left_on": "2024-12-01"}, "ended", ["departures", "no_reason"]),
        ({}, {"reason": "death"}, "ended", ["departures", "no_leaving_day:left_on"]),
        ({}, {**DEPARTURE, "left_on": "2999-01-01"}, "unchanged", ["impossible:left_on"]),
        (
            {},
            {**DEPARTURE, "joined_on": "2025-01-01"},
            "ended",
            ["departures", "impossible:joined_on"],
        ),
        ({"birth_date": "1990"}, {"joined_on": "1980"}, "unchanged", ["impossible:joined_on"]),
        ({"birth_date": "1990"}, {"joined_on": "1980", "birth_date": "1960"}, "changed", []),
        ({}, {"joined_on": "2020"}, "unchanged", []),
        ({**DEPARTURE, "reason": "death"}, {"left_on": "2024-12-01"}, "unchanged", []),
    ],
)
def test_incomplete_or_impossible_cell_is_reported(
    register: Register, stored: Row, row: Row, status: str, findings: list[str]
) -> None:
    register.add(person(**stored))
    assert register.status(person(**row)) == status
    assert register.findings == findings


def test_replayed_row_is_compared_with_current_member_data(register: Register) -> None:
    row = person(member_number=None, phone="070-174 06 20")
    member = register.add(row)
    with register.database.transaction() as session:
        update_member(
            session,
            locked(session, Member, member),
            MemberPatch(phone="+46701740621"),
            register.vault,
        )

    assert register.status(row) == "unchanged"
    assert register.findings == ["newer_here:phone"]


def test_row_without_source_keeps_existing_source(register: Register) -> None:
    register.add(person(source="digital", interests=["skola", "klimat"]))
    assert register.status(person(interests=["klimat", "skola"])) == "unchanged"


def test_member_number_alone_identifies_member_for_update(register: Register) -> None:
    member = register.add(person())

    assert register.status({"member_number": "7003", "paid_until": "2030-12-31"}) == "changed"
    assert register.read(member).paid_until == date(2030, 12, 31)
    unknown = register.errors({"member_number": "1", "paid_until": "2030-12-31"})
    assert list(unknown) == ["name"]


@pytest.mark.parametrize(
    ("before", "row", "events", "state"),
    [
        ({}, DEPARTURE, ["member_left"], ("left", "1266", "2020-01-01")),
        (
            {},
            {**DEPARTURE, "unit": "0180"},
            ["member_transferred", "member_left"],
            ("left", "0180", "2020-01-01"),
        ),
        (
            {},
            {"joined_on": "2021-02-02"},
            ["membership_voided", "member_joined"],
            ("member", "1266", "2021-02-02"),
        ),
        (
            DEPARTURE,
            {"joined_on": "2025-03-03", "unit": "0180", "paid_until": "2030-12-31"},
            ["member_joined"],
            ("member", "0180", "2025-03-03"),
        ),
        (
            DEPARTURE,
            {"joined_on": "2025-03-03", "left_on": "2025-06-06", "reason": "death"},
            ["member_joined", "member_left"],
            ("left", "1266", "2025-03-03"),
        ),
        (
            DEPARTURE,
            {"left_on": "2024-11-01", "reason": "death"},
            ["membership_voided", "member_joined", "member_left"],
            ("left", "1266", "2020-01-01"),
        ),
    ],
    ids=["leave", "move_and_leave", "joining_day", "return", "return_and_leave", "other_departure"],
)
def test_each_kind_of_update_publishes_expected_events(
    any_database: Database,
    vault: Vault,
    before: Row,
    row: Row,
    events: list[str],
    state: tuple[str, ...],
) -> None:
    register = Register(any_database, vault)
    number = {"member_number": uuid4().hex}
    member = register.add(person(**number))
    register.store(person(**number, **before))

    has_ended = "left_on" in row and not before
    assert register.status(person(**number, **row)) == ("ended" if has_ended else "changed")

    assert register.events == events
    status, unit, joined_on = state
    stored = register.read(member)
    assert stored.status == status
    assert stored.unit == unit
    assert str(stored.joined_on) == joined_on
    assert register.status(person(**number, **row)) == "unchanged"


def test_member_stays_in_association_when_row_specifies_parent_branch(register: Register) -> None:
    with register.database.transaction() as session:
        register_unit(session, lock_tree(session), unit_request("1266-by", "association", "1266"))
    member = register.add(person(unit="1266-by"))

    assert register.status(person(unit="1266", paid_until="2030-12-31")) == "changed"
    assert register.read(member).unit == "1266-by"


def test_undone_move_can_be_made_again_on_one_day(register: Register) -> None:
    register.add(person())
    statuses = [register.status(person(unit=unit)) for unit in ("0180", "1266", "0180")]
    assert statuses == ["changed", "changed", "changed"]
    assert register.findings == []


@pytest.mark.parametrize("row", [person(), {"member_number": "7003", "paid_until": "2030-12-31"}])
def test_outdated_row_does_not_reactivate_former_member(register: Register, row: Row) -> None:
    member = register.add(person())
    register.store(person(**DEPARTURE | {"reason": "own_request"}))

    assert "left on 2024-12-01" in register.errors(row)["left_on"][0]
    assert register.read(member).status == "left"


@pytest.mark.parametrize(
    "row", [person(), person(**DEPARTURE), {"member_number": "7003", **DEPARTURE}]
)
def test_outdated_row_is_rejected_after_member_rejoins(register: Register, row: Row) -> None:
    register.add(person(**DEPARTURE))
    assert register.status(person(joined_on="2025-03-03")) == "changed"

    assert "earlier membership" in str(register.errors(row))


@pytest.mark.parametrize(
    ("stored", "row", "field"),
    [
        ({**DEPARTURE, "reason": "death"}, {"joined_on": TODAY}, "joined_on"),
        ({}, {"name": "Eva Annan"}, "name"),
        (
            {"personal_number": personal_number_of("19600101")},
            {"personal_number": personal_number_of("19700101"), "name": "Eva Annan"},
            "personal_number",
        ),
    ],
)
def test_invalid_row_is_rejected_and_names_the_field(
    register: Register, stored: Row, row: Row, field: str
) -> None:
    register.add(person(**stored))
    assert list(register.errors(person(**row))) == [field]


def test_row_matching_two_different_members_is_rejected(register: Register) -> None:
    number = personal_number_of("19600101")
    register.store(person(), person(member_number="8", personal_number=number))

    errors = register.errors(person(personal_number=number))

    assert set(errors) == {"member_number", "personal_number"}


@pytest.mark.parametrize("number", ["7003", None])
def test_newcomer_in_two_rows_is_created_once(register: Register, number: str | None) -> None:
    first, second = register.store(person(member_number=number), person(member_number=number))
    assert first.status == "created"
    assert second.status == "rejected"
    assert second.member_id is None
    assert register.events.count("member_joined") == 1


@pytest.mark.parametrize(
    "key",
    [
        {"member_number": "7002"},
        {"personal_number": personal_number_of("19610102")},
        {"email": "glomd@example.org"},
    ],
    ids="".join,
)
def test_erased_person_can_return_only_with_new_join_date(
    any_database: Database, vault: Vault, key: Row
) -> None:
    register = Register(any_database, vault)
    row = person(member_number=None) | key
    member = register.add(row)
    register.store({**row, "left_on": TODAY, "reason": "own_request"})
    register.erase(member)
    yesterday = (clock.today() - timedelta(days=1)).isoformat()

    for old in (row, {**row, **DEPARTURE}, {**row, "unit": "0180", "joined_on": yesterday}):
        assert "was erased" in register.errors(old)["joined_on"][0]
    assert register.add({**row, "joined_on": TODAY}) != member
    assert "was erased" in register.errors(row)["joined_on"][0]


def test_erased_member_cannot_be_reimported_on_day_of_leaving(register: Register) -> None:
    row = person(joined_on=TODAY)
    register.erase(register.add({**row, "left_on": TODAY, "reason": "own_request"}))
    assert list(register.errors(row)) == ["joined_on"]


def test_row_with_id_of_erased_member_is_rejected(register: Register) -> None:
    row = person(id=str(uuid4()), **DEPARTURE)
    register.erase(register.add(row))
    assert "was erased" in register.errors(row)["id"][0]


def test_merged_duplicate_is_rejected_before_and_after_erasure(register: Register) -> None:
    duplicate = person(member_number="8", joined_on="2021-01-01")
    member = register.add(person(**DEPARTURE))
    register.merge(register.add(duplicate), member)

    assert "was merged" in str(register.errors({**duplicate, "city": "Lund"}))
    register.erase(member)
    assert "was erased" in str(register.errors(duplicate))


@pytest.mark.parametrize("contact", [{"email": "ulf@example.org"}, {"phone": "070-174 06 20"}])
def test_erased_person_cannot_be_reimported_without_member_number(
    register: Register, contact: Row
) -> None:
    register.erase(register.add(person(**contact, **DEPARTURE)))
    assert "was erased" in str(register.errors(person(member_number=None, **contact)))


def test_merged_duplicate_cannot_be_reimported_with_different_join_date(register: Register) -> None:
    register.merge(register.add(person(member_number="8")), register.add(person()))
    assert "was merged" in str(register.errors(person(member_number="8", joined_on="2021-01-01")))


@pytest.mark.parametrize(
    ("stored", "other"),
    [
        ({}, {"name": "Eva Provsson"}),
        (DEPARTURE, {"name": "Eva Provsson"}),
        (
            {"personal_number": personal_number_of("19600101")},
            {"personal_number": personal_number_of("19700101")},
        ),
    ],
    ids=["same_surname", "number_of_former_member", "same_name"],
)
def test_reused_member_number_does_not_overwrite_existing_member(
    register: Register, stored: Row, other: Row
) -> None:
    register.add(person(**stored))
    assert "another person" in str(register.errors(person(joined_on="2025-03-03", **other)))
