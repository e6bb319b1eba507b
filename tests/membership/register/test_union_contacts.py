import pytest

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.validation.query_strings import UnitPageQuery
from services.membership.member_details.vault import Vault
from services.membership.register.unions.union_contacts import (
    list_union_contacts,
    set_union_consent,
)
from tests.membership.factories.mail import choose_calls
from tests.membership.factories.members import create_member

pytestmark = pytest.mark.slow


def test_member_who_wants_no_calls_has_no_phone(database: Database, vault: Vault) -> None:
    silent = create_member(database, vault, phone="+46701740605")
    willing = create_member(database, vault, phone="+46701740606")
    choose_calls(database, silent.id, 1)

    with database.transaction() as session:
        for member in (silent, willing):
            set_union_consent(session, member, agreed=True)
        page = list_union_contacts(session, vault, load_tree(session), UnitPageQuery(unit="1280"))

    phones = {contact.member_id: contact.phone for contact in page.items}
    assert phones == {silent.id: None, willing.id: "+46701740606"}
