"""Prepares paper letters for the members whom a message could not reach by e-mail."""

import re
from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import MAX_IDS
from infra.core.chunks import in_chunks
from infra.localisation.texts.sorting import name_key
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import UnitAccessCheck
from services.membership.member_details.vault import PersonalData, Vault

BETWEEN_DIGITS = re.compile(r"(?<=\d)[\s,.]+(?=\d)")

MAX_NAMES = 4
"""The most names on one envelope. If more members share a postal address, each gets a letter."""


@dataclass(frozen=True, kw_only=True)
class Letter:
    """One envelope, for the members at one postal address."""

    names: list[str]
    street: str
    postal_code: str | None
    city: str | None
    country: str | None
    """The country's code, if the address is abroad."""


@dataclass(frozen=True, kw_only=True)
class LettersResponse:
    """The paper letters to print for the recipients of a message who have no e-mail address.

    If the message is an invitation, `details` has its time and place. `is_formal` is true if it is
    the notice of a decision meeting. `without_address` names the members with no postal address.
    """

    details: str
    is_formal: bool
    letters: list[Letter]
    without_address: list[str]


def read_addressees(
    session: Session, vault: Vault, ids: Collection[UUID], can_access: UnitAccessCheck
) -> dict[UUID, PersonalData]:
    """Return the personal data of those `ids` who are current members in the caller's units.

    The calling route must record the access in the access log.
    """
    query = select(Member.id, Member.unit, Member.personal).where(Member.current_condition())
    return {
        member.id: vault.decrypt(member.personal)
        for chunk in in_chunks(ids, MAX_IDS)
        for member in session.execute(query.where(Member.id.in_(chunk))).all()
        if can_access(member.unit)
    }


def address_letters(
    people: Collection[PersonalData], details: str, *, is_formal: bool = False
) -> LettersResponse:
    """Return one letter for each household, in order of name.

    Members share a letter only if every part of their postal addresses agrees.
    """
    households: dict[tuple[str, ...], list[PersonalData]] = defaultdict(list)
    without_address = []
    for person in sorted(people, key=lambda addressee: name_key(addressee["name"])):
        street = person.get("street")
        code = person.get("postal_code")
        city = person.get("city")
        if street and (code or city):
            # "Main Street 1, 2nd floor" is not "Main Street 12".
            street = BETWEEN_DIGITS.sub("/", street)
            parts = (street, code, city, person.get("country"))
            households[tuple(_simplify(part or "") for part in parts)].append(person)
        else:
            without_address.append(person["name"])
    letters: list[Letter] = []
    for household in households.values():
        groups = (
            [household] if len(household) <= MAX_NAMES else [[housemate] for housemate in household]
        )
        letters += map(_address_letter, groups)
    return LettersResponse(
        details=details, is_formal=is_formal, letters=letters, without_address=without_address
    )


def _simplify(text: str) -> str:
    """Normalise a postal address, so that "Main Street 5 B" equals "MAIN STREET 5B"."""
    return "".join(text.casefold().replace(",", " ").replace(".", " ").split())


def _address_letter(household: list[PersonalData]) -> Letter:
    first = household[0]
    return Letter(
        names=[person["name"] for person in household],
        street=first["street"] or "",
        postal_code=first.get("postal_code"),
        city=first.get("city"),
        country=first.get("country"),
    )
