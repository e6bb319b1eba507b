"""Two people who share a telephone number or an e-mail address are two people."""

from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.joining.prospects.corrections import change_prospect
from services.membership.joining.prospects.queries import (
    find_same_members,
    get_prospect,
    list_prospects_to_contact,
)
from services.membership.joining.prospects.schemas import ProspectPatch, ProspectsQuery
from services.membership.member_details.matches import Erased
from services.membership.member_details.vault import Vault
from services.membership.organisation.contact_addresses import ContactAddress, set_contact_address
from tests.membership.factories.changes import Changes
from tests.membership.factories.prospects import create_prospect, stored_prospect

HOME: dict[str, Any] = {"email": "berg@example.se", "phone": "+46701740605"}
FATHERS_NUMBER = "195001019818"
SONS_NUMBER = "198001019820"


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def to_call(database: Database) -> list[UUID]:
    with database.read_only() as session:
        page = list_prospects_to_contact(session, load_tree(session), ProspectsQuery(unit="1280"))
    return [prospect.id for prospect in page.items]


@pytest.mark.parametrize("unshared", HOME)
@pytest.mark.parametrize(
    ("name", "is_member"),
    [
        ("Erik Berg", False),
        ("Daniel Berg", False),
        ("Berg, Erik", False),
        ("Daniela Berg", True),
        ("Berg, Daniela", True),
        ("DANIÉLA", True),
        ("Daniela Lind", True),
        (None, True),
    ],
)
def test_prospect_is_hidden_and_erased_with_a_member_only_if_the_first_name_agrees(
    do: Changes, unshared: str, name: str | None, is_member: bool
) -> None:
    member = do.join(name="Daniela Berg", **HOME)
    prospect = create_prospect(do.database, do.vault, name=name, **HOME | {unshared: None})

    assert to_call(do.database) == ([] if is_member else [prospect.id])
    with do.database.read_only() as session:
        revealed = find_same_members(session, load_tree(session), prospect)
    assert revealed == ([member] if is_member else [])

    do.leave(member)
    do.erase(member)

    status = stored_prospect(do.database, prospect.id).status
    assert status == ("deleted" if is_member else "registered")


def test_corrected_names_decide_who_is_the_same_person(do: Changes) -> None:
    member = do.join(name="Karin Berg", **HOME)
    prospect = create_prospect(do.database, do.vault, name="Karin Berg", **HOME)

    with do.database.transaction() as session:
        stored = get_prospect(session, prospect.id, lock=True)
        change_prospect(session, do.vault, stored, ProspectPatch(name="Erik Berg"))
    assert to_call(do.database) == [prospect.id]

    do.edit(member, name="Erik Berg")
    assert to_call(do.database) == []


def test_contact_address_goes_with_the_last_member_who_has_it(
    do: Changes,
) -> None:
    couple = [do.join(name=name, **HOME) for name in ("Karin Berg", "Erik Berg")]
    with do.database.transaction() as session:
        set_contact_address(session, load_tree(session), do.vault, "1280", HOME["email"])

    for member, remaining in zip(couple, (["1280"], []), strict=True):
        do.leave(member)
        do.erase(member)
        with do.database.read_only() as session:
            assert session.scalars(select(ContactAddress.id)).all() == remaining


def test_erased_father_does_not_keep_out_a_son_with_his_name(do: Changes) -> None:
    shared = {"name": "Lars Berg", "birth_date": None, **HOME}
    father = do.join(**shared, personal_number=FATHERS_NUMBER)
    do.leave(father)
    do.erase(father)

    for number in (FATHERS_NUMBER, None):
        with pytest.raises(Erased):
            do.join(**shared, personal_number=number)
    assert do.join(**shared, personal_number=SONS_NUMBER) != father
