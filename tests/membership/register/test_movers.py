from uuid import UUID

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.access_log import Access
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView
from services.membership.register.movers import list_movers
from tests.membership.factories.members import create_member
from tests.membership.factories.officers import officer

pytestmark = pytest.mark.slow


def test_movers_are_nearest_officers_who_may_move(database: Database, vault: Vault) -> None:
    def movers(member_id: UUID, to: str) -> list[str | None]:
        with database.transaction() as session:
            view = MemberView(session, "a registrar", "Moving", vault, whole=True)
            member = session.get_one(Member, member_id)
            return [mover.name for mover in list_movers(view, load_tree(session), member, to)]

    member_id = create_member(database, vault).id
    holder = officer(database, vault, "registrar", "1280")
    assert movers(member_id, "1281") == []
    party_chair = officer(database, vault, "chair", "SE", name="Pia Parti")
    assert movers(member_id, "1281") == ["Pia Parti"]
    officer(database, vault, "chair", "skane", name="Olle Ordf")
    officer(database, vault, "registrar", "skane", name="Rut Register")

    assert movers(member_id, "1281") == ["Rut Register"]
    assert movers(holder, "1281") == ["Olle Ordf"]
    assert movers(member_id, "0114") == ["Pia Parti"]
    with database.read_only() as session:
        assert session.scalars(select(Access).filter_by(member_id=party_chair)).first()
