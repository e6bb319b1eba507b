"""Sends one person through every pair of ways in, beside a relative who shares her telephone.

The pair's names seed the spelling and the details that she gives each time.
"""

from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, fields, is_dataclass
from itertools import product
from random import Random
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.transport.http.openapi import list_routes
from services.membership.importing.rows.working_row import Run
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Signature
from services.membership.joining.proofs import create_proof
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import list_prospects_to_contact
from services.membership.joining.prospects.schemas import ProspectsQuery
from services.membership.joining.prospects.use_cases import register_prospect
from services.membership.member_details.matches import Duplicate
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.export import export_member, export_prospect
from services.membership.service import MembershipService
from tests.membership.factories.imports import import_values
from tests.membership.factories.petitions import PetitionDrive
from tests.membership.factories.prospects import prospect_request
from tests.membership.joining.applicants import (
    Form,
    WebsiteForm,
    follow_guest_link,
    leave,
    register,
    show_interest,
)

pytestmark = pytest.mark.slow

UNIT = "1280"
PHONE = "+46701740605"
HERS = "ak@example.se"
HIS = "erik@example.se"
SPELLINGS = (
    "Anna-Karin Öberg",
    "Öberg, Anna-Karin",
    "ANNAKARIN OBERG",
    "Anna-Karin Öberg, Jr.",
    "Anna-Karin Maria Lind",
)

Details = dict[str, Any]


def paper_list(session: Session, vault: Vault, person: Details) -> None:
    request = prospect_request(consent_at=clock.now(), **person)
    register_prospect(session, load_tree(session), request, vault)


def petition(session: Session, vault: Vault, person: Details) -> None:
    PetitionDrive(session, vault).sign(name=person["name"], email=person["email"], may_contact=True)


def unconfirmed_form(session: Session, vault: Vault, person: Details) -> None:
    show_interest(session, vault, unit=UNIT, activity_id=uuid4(), **person)


def proven_form(session: Session, vault: Vault, person: Details) -> None:
    proof = create_proof(vault, person["name"], person["email"]).proof
    unconfirmed_form(session, vault, person | {"proof": proof})


def form_and_link(session: Session, vault: Vault, person: Details) -> None:
    token = show_interest(session, vault, unit=UNIT, activity_id=uuid4(), **person)
    follow_guest_link(session, vault, token)


def joining(session: Session, vault: Vault, person: Details) -> None:
    assert Form(session, vault, **person).confirm() == "joined"


def website(session: Session, vault: Vault, person: Details) -> None:
    assert WebsiteForm(session, vault, **person).follow_link() == "joined"


def registration(session: Session, vault: Vault, person: Details) -> None:
    with suppress(Duplicate):
        register(session, vault, **person)


def joining_by_phone(session: Session, vault: Vault, person: Details) -> None:
    request = prospect_request(consent_at=clock.now(), **person)
    prospect = register_prospect(session, load_tree(session), request, vault).value
    registration(session, vault, person | {"prospect_id": prospect.id})


def imported(session: Session, vault: Vault, person: Details) -> None:
    row = {name: value for name, value in person.items() if value}
    run = Run(session, load_tree(session), vault, allow_all_units)
    (outcome,) = import_values(run, row | {"unit": UNIT, "joined_on": str(clock.today())})
    assert outcome.problem is None


Way = Callable[[Session, Vault, Details], None]

WAYS_BY_ROUTE: dict[str, tuple[Way, ...]] = {
    "/prospects": (paper_list,),
    "/signatures": (petition,),
    "/interest": (unconfirmed_form, proven_form, form_and_link),
    "/joining": (joining,),
    "/applications": (website,),
    "/members": (registration,),
    "/members/after-call": (joining_by_phone,),
}
ONLY_READING = {"/call-list/search", "/member-list/search", "/members/search"}
WAYS = [*(way for ways in WAYS_BY_ROUTE.values() for way in ways), imported]
FORMS = {unconfirmed_form, proven_form, form_and_link}
APPLICATIONS = {joining, website}
BY_OFFICER = {registration, joining_by_phone, imported}


def test_every_route_that_takes_a_new_person_is_a_way_in() -> None:
    taking_people = {
        route.url
        for _, route in list_routes(MembershipService)
        if route.method == "POST"
        and is_dataclass(route.body)
        and {"name", "email"} <= {field.name for field in fields(route.body)}
    }

    assert taking_people - ONLY_READING == WAYS_BY_ROUTE.keys()


@dataclass
class Branch:
    session: Session
    vault: Vault

    def owned_by(self, email: str, rows: Iterable[Any]) -> list[Any]:
        return [
            row
            for row in rows
            if (self.vault.decrypt(row.personal or b"").get("email") or "").lower() == email
        ]

    def listed(self, email: str) -> list[Member | Prospect]:
        """Return the person's entries among the members and the prospects to call."""
        self.refresh()
        members = self.session.scalars(select(Member).filter_by(status="member"))
        query = ProspectsQuery(unit=UNIT)
        prospects = list_prospects_to_contact(self.session, load_tree(self.session), query).items
        return self.owned_by(email, [*members, *prospects])

    def stored(self, email: str, *models: Any) -> list[Any]:
        self.refresh()
        models = models or (Member, Prospect, Application, Signature)
        rows = (row for model in models for row in self.session.scalars(select(model)))
        return self.owned_by(email, rows)

    def refresh(self) -> None:
        self.session.flush()
        self.session.expire_all()

    def export(self, person: Member | Prospect) -> Any:
        if isinstance(person, Member):
            return export_member(self.session, self.vault, person.id)
        return export_prospect(self.session, self.vault, person)

    def erase(self, person: Member | Prospect) -> None:
        if isinstance(person, Member):
            leave(self.session, person.id)
            erase_member(self.session, self.vault, person, allow_all_units)
        else:
            erase_prospect(self.session, person)


def is_kept_apart(first: Way, second: Way) -> bool:
    """Whether an unconfirmed form has an entry of its own, as it must not reveal who is known."""
    if first is unconfirmed_form:
        return second in (registration, imported)
    return second is unconfirmed_form and first not in FORMS


@pytest.mark.parametrize(("first", "second"), [*product(WAYS, repeat=2)])
def test_one_person_stays_one(session: Session, vault: Vault, first: Way, second: Way) -> None:
    random = Random(f"{first.__name__} {second.__name__}")
    name, later_name = random.sample(SPELLINGS, 2)
    if first in APPLICATIONS | BY_OFFICER and second in BY_OFFICER:
        later_name = name.upper()  # The register goes by whole names, and lists others as likely.
    later = {"name": later_name, "email": HERS.upper(), "phone": random.choice((PHONE, None))}
    relative = {"name": random.choice(("Öberg, Erik", "Erik Öberg")), "email": HIS, "phone": PHONE}
    branch = Branch(session, vault)

    first(session, vault, {"name": name, "email": HERS, "phone": PHONE})
    random.choice((first, second))(session, vault, relative)
    second(session, vault, later)

    her_entries = branch.listed(HERS)
    assert len(her_entries) == (2 if is_kept_apart(first, second) else 1)
    assert len(branch.listed(HIS)) == 1

    export = branch.export(her_entries[0])
    assert len(export["signatures"]) == (first, second).count(petition)
    if first in APPLICATIONS:
        assert export["applications"]
    if isinstance(her_entries[0], Member):
        linked = session.scalars(select(Prospect).filter_by(member_id=her_entries[0].id))
        her_prospects = [*linked, *branch.stored(HERS, Prospect)]
        assert {row["id"] for row in export["prospects"]} == {row.id for row in her_prospects}
    assert "erik" not in str(export).lower()

    his_records = branch.stored(HIS)
    for entry in her_entries:
        branch.erase(entry)
    assert branch.stored(HERS) == []
    assert branch.stored(HIS) == his_records
