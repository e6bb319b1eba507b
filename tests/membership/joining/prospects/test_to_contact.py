"""Tests the list of prospects to contact.

The list omits prospects who were members of the unit when they were last heard from.
"""

from datetime import UTC, date, datetime
from uuid import UUID

import pytest
from sqlalchemy import select, text
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import (
    former_member_condition,
    list_prospects_to_contact,
)
from services.membership.joining.prospects.schemas import ProspectsQuery
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree, register_unit
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.expelled_prospects import report_if_expelled
from services.membership.register.new_memberships import join
from tests.membership.concurrency import locked
from tests.membership.factories.members import join_request, published_events, unit_request
from tests.membership.factories.prospects import ask_prospect, create_prospect, decline_prospect
from tests.membership.factories.uploads import appoint
from tests.membership.joining.applicants import leave, register, show_interest
from tests.support.typed_requests import request_of

pytestmark = pytest.mark.slow

DAY = date(2024, 6, 1)
NAME = "Karin Berg"


def listed_ids(database: Database, unit: str = "SE", status: str | None = None) -> list[UUID]:
    """Return the ids of the listed prospects, in order."""
    query = request_of(ProspectsQuery, {"unit": unit, "status": status})
    with database.read_only() as session:
        page = list_prospects_to_contact(session, load_tree(session), query)
    return [prospect.id for prospect in page.items]


def former(
    database: Database, vault: Vault, column: str, value: str, reason: str, unit: str = "1280"
) -> Member:
    """Create a former member, and set one blind index column to the index of `value`.

    `column` is the name of the column.
    """
    with database.transaction() as session:
        tree = lock_tree(session)
        member = join(
            session, tree, join_request(name=NAME, email=None, phone=None, unit=unit), vault
        ).value
        end_membership(
            session,
            locked(session, Member, member.id),
            DepartureRequest(left_on=DAY, reason=reason),
        )
        kind = column.removesuffix("_index")
        session.execute(
            text(f"UPDATE member SET {column} = :value"), {"value": vault.index(kind, value)}
        )
    return member


def test_list_shows_open_prospects_oldest_consent_first(database: Database, vault: Vault) -> None:
    late = create_prospect(database, vault, consent_at=datetime(2024, 5, 1, tzinfo=UTC))
    early = create_prospect(database, vault, consent_at=datetime(2024, 4, 1, tzinfo=UTC))
    declined = create_prospect(database, vault)
    joined = create_prospect(database, vault)
    decline_prospect(database, declined.id, DAY)
    with database.transaction() as session:
        tree = lock_tree(session)
        join(session, tree, join_request(prospect_id=joined.id), vault)
    ask_prospect(database, late.id, DAY)

    assert listed_ids(database) == [early.id, late.id]
    assert listed_ids(database, status="registered") == [early.id]
    assert listed_ids(database, status="asked") == [late.id]
    assert listed_ids(database, status="declined") == [declined.id]
    assert listed_ids(database, status="joined") == [joined.id]


def test_list_covers_unit_and_its_sub_units(database: Database, vault: Vault) -> None:
    here = create_prospect(database, vault)
    there = create_prospect(database, vault, unit="0114")

    assert listed_ids(database, "skane") == [here.id]
    assert listed_ids(database, "0114") == [there.id]


@pytest.mark.parametrize("reason", ["exclusion", "own_request", "unpaid"])
@pytest.mark.parametrize(
    ("column", "value"), [("email_index", "nyfiken@example.se"), ("phone_index", "0701234567")]
)
def test_prospect_matching_former_member_is_not_listed(
    database: Database, vault: Vault, column: str, value: str, reason: str
) -> None:
    create_prospect(database, vault, name=NAME, email="Nyfiken@Example.se")
    other = create_prospect(database, vault, email="annan@example.se", phone=None)
    assert len(listed_ids(database)) == 2

    former(database, vault, column, value, reason)

    for status in (None, "registered"):
        assert listed_ids(database, status=status) == [other.id]


@pytest.mark.parametrize("reason", ["exclusion", "own_request"])
def test_former_member_who_asks_after_leaving_is_called_as_such(
    database: Database, vault: Vault, reason: str
) -> None:
    former(database, vault, "phone_index", "0701234567", reason)
    after_leaving = datetime(2024, 6, 1, 12, tzinfo=UTC)

    prospect = create_prospect(database, vault, name=NAME, consent_at=after_leaving)

    assert listed_ids(database) == [prospect.id]
    with database.read_only() as session:
        marked = select(Prospect.id).where(former_member_condition())
        assert session.scalars(marked).all() == [prospect.id]


@pytest.mark.parametrize(("reason", "mails"), [("exclusion", 1), ("own_request", 0)])
def test_registrar_is_told_once_of_an_expelled_prospect(
    database: Database, vault: Vault, reason: str, mails: int
) -> None:
    registrar, _ = appoint(database, vault, "registrar")
    appoint(database, vault, "welcome_officer")
    member = former(database, vault, "phone_index", "0701234567", reason)
    prospect = create_prospect(database, vault, name=NAME)

    for _attempt in range(2):
        with database.transaction() as session:
            report_if_expelled(session, load_tree(session), vault, prospect)

    events = [data for _, data in published_events(database)]
    told = [
        (it["to_ids"], it["about_id"]) for it in events if it.get("kind") == "prospect_to_check"
    ]
    assert told == [([registrar.subject], str(member.id))] * mails


def test_public_form_does_not_reveal_a_former_member(session: Session, vault: Vault) -> None:
    leave(session, register(session, vault).id)

    show_interest(session, vault, unit="1280")

    assert session.scalars(select(former_member_condition()).select_from(Prospect)).all() == [False]


def test_phone_number_is_never_matched_against_email_address(
    database: Database, vault: Vault
) -> None:
    prospect = create_prospect(database, vault, name=NAME)

    former(database, vault, "email_index", "0701234567", "exclusion")

    assert listed_ids(database) == [prospect.id]


@pytest.mark.parametrize("unit", ["1280", "SE"])
def test_prospect_is_listed_if_formerly_member_of_another_unit(
    database: Database, vault: Vault, unit: str
) -> None:
    prospect = create_prospect(database, vault, name=NAME)

    former(database, vault, "email_index", "nyfiken@example.se", "exclusion", "0114")

    assert listed_ids(database, unit) == [prospect.id]


@pytest.mark.parametrize("unit", ["1280-rosengard", "1280", "skane", "SE"])
def test_prospect_is_hidden_if_formerly_member_of_sub_unit(
    database: Database, vault: Vault, unit: str
) -> None:
    with database.transaction() as session:
        request = unit_request("1280-rosengard", "association", "1280")
        register_unit(session, lock_tree(session), request)
    create_prospect(database, vault, name=NAME, unit=unit)
    assert len(listed_ids(database)) == 1

    former(database, vault, "phone_index", "0701234567", "unpaid", "1280-rosengard")

    assert listed_ids(database) == []
