from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.export import export_member, export_prospect
from tests.membership.factories.officers import acting_as
from tests.membership.joining.applicants import Form, register, show_interest

pytestmark = pytest.mark.slow


def units(session: Session, vault: Vault, member: Member, *, is_own: bool = False) -> list[str]:
    rows: Any = export_member(session, vault, member.id, is_own=is_own)["applications"]
    return sorted(row["unit"] for row in rows)


def test_export_has_own_applications_but_no_relatives(session: Session, vault: Vault) -> None:
    Form(session, vault, unit="1281")
    Form(session, vault, name="Ulf Öberg")
    member = register(session, vault)

    with acting_as(uuid4(), "1280", "registrar"):
        assert units(session, vault, member, is_own=True) == ["1281"]
        assert units(session, vault, member) == []


def test_invented_member_exports_no_other_units_application(session: Session, vault: Vault) -> None:
    Form(session, vault, unit="1281")
    Form(session, vault)
    with acting_as(uuid4(), "1280", "registrar"):
        invented = register(session, vault)

    assert units(session, vault, invented, is_own=True) == ["1280"]


def test_prospect_export_has_application_without_token(session: Session, vault: Vault) -> None:
    show_interest(session, vault)
    Form(session, vault, street="Storgatan 1")

    export: Any = export_prospect(session, vault, session.scalars(select(Prospect)).one())

    [row] = export["applications"]
    assert row["street"] == "Storgatan 1"
    assert "interest_token" not in row
