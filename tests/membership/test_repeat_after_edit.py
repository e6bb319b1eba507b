"""The cases of "create, edit, repeat" that the contract's test of every route cannot reach."""

from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from infra.localisation import clock
from services.membership.joining.petitions.models import Petition
from services.membership.joining.petitions.schemas import PetitionRequest
from services.membership.joining.petitions.use_cases import create_petition, take_down_petition
from services.membership.member_details.vault import Vault
from services.membership.roles.models import HeldRole
from services.membership.roles.terms import renew_term
from tests.membership.factories.held_roles import create_role, elected_office_request, lock_tree
from tests.membership.factories.members import seed_member


def petition_request() -> PetitionRequest:
    last_day = clock.today() + timedelta(days=30)
    return PetitionRequest(
        unit="1280", title="Rädda badet", text="Nu.", recipient="Kommunen", last_day=last_day
    )


def test_role_is_recognised_after_its_term_is_renewed(database: Database, vault: Vault) -> None:
    until = clock.today() + timedelta(days=30)
    request = elected_office_request(seed_member(database, vault), mandate_until=until)
    create_role(database, request)
    with database.transaction() as session:
        held_role = session.get_one(HeldRole, request.id)
        renew_term(session, held_role, clock.today(), until + timedelta(days=365))

    assert not create_role(database, request).is_new


def test_row_without_a_digest_is_compared_by_its_values(session: Session) -> None:
    tree = lock_tree(session)
    request = petition_request()
    create_petition(session, tree, request)
    session.get_one(Petition, request.id).digest = None

    assert not create_petition(session, tree, request).is_new
    with pytest.raises(Conflict):
        create_petition(session, tree, replace(request, text="Snart."))


def test_petition_that_is_taken_down_keeps_no_digest_of_its_text(session: Session) -> None:
    request = petition_request()
    create_petition(session, lock_tree(session), request)
    petition = session.get_one(Petition, request.id)

    take_down_petition(session, petition, "all")

    assert petition.digest is None
