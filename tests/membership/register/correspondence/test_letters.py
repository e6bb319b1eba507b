from typing import Any

from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.letters import address_letters, read_addressees
from tests.membership.factories.members import leave, seed_member


def person(name: str, street: str | None, postal_code: str | None = "211 20") -> Any:
    return {"name": name, "street": street, "postal_code": postal_code}


def test_household_gets_one_letter_and_others_are_named() -> None:
    people = [
        person("Bo Berg", "STORGATAN 5 B", "21120"),
        person("Ada Alm", "Storgatan 5B"),
        person("Cia Ceder", "Storgatan 5B", "222 22"),
        person("Dan Ek", None),
        person("Eva En", "Storgatan 5B", None),
    ]
    result = address_letters(people, "")
    assert [letter.names for letter in result.letters] == [["Ada Alm", "Bo Berg"], ["Cia Ceder"]]
    assert result.without_address == ["Dan Ek", "Eva En"]


def test_letter_is_shared_only_if_the_whole_address_agrees() -> None:
    people = [
        person("Ada", "Storgatan 12"),
        person("Bo", "Storgatan 1, 2"),
        person("Cia", "Storgatan 12") | {"city": "Ås"},
        person("Dan", "Storgatan 12") | {"country": "FI"},
    ]
    letters = address_letters(people, "").letters
    assert [letter.country for letter in letters] == [None, None, None, "FI"]


def test_neighbours_in_a_large_house_get_own_letters() -> None:
    people = [person(f"Kim {number}", "Solgården 1") for number in range(5)]
    assert len(address_letters(people, "").letters) == 5


def test_addressees_are_current_members_within_reach(database: Database, vault: Vault) -> None:
    own, left, moved = (seed_member(database, vault, unit=e) for e in ("1280", "1280", "1281"))
    leave(database, left, clock.today())
    with database.read_only() as session:
        people = read_addressees(session, vault, [own, left, moved], lambda unit: unit == "1280")
    assert [*people] == [own]
