"""Computes the keyed hashes (blind indexes) that recognise a person without decrypting anybody.

Each member's row has a hash of their personal number, of their name and e-mail address, and so on.
`matches.py` compares a person's hashes with those, to find out that they are already a member.
"""

from collections.abc import Iterable, Mapping
from datetime import date
from uuid import UUID

from sqlalchemy import update
from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from infra.programme.tree import ROOT
from infra.security import context
from services.membership.member_details.birth_dates import birth_date_of
from services.membership.member_details.member import Member
from services.membership.member_details.name_words import first_name_of, fold_name
from services.membership.member_details.vault import PersonalData, Vault

NUMBER_INDEXES = ("personal_number_index", "member_number_index")
NAME_INDEXES = ("name_email_index", "name_phone_index")
IDENTIFYING_INDEXES = (*NUMBER_INDEXES, *NAME_INDEXES)
"""The blind index columns where an equal value means the same person.

A match on NAME_INDEXES is ignored if the personal numbers differ, because relatives can share a
name and a phone.

The columns have no unique constraint. A constraint error could reveal a member whom the caller is
not allowed to see.
"""


LIKELY_INDEXES = ("email_index", "phone_index", "name_birth_index", "first_name_index")
"""The blind index columns where an equal value suggests, but does not prove, a duplicate.

Families share contact details, and names are not unique.
"""


MAX_SHARING = 10
"""The most members of a unit who can share a value and still be listed as possible duplicates.

A more common value is probably something like an office phone number.
"""


Indexes = Mapping[str, bytes | None]
"""A person's blind indexes, keyed by column name."""


def caller_unit() -> str | None:
    """Return the unit of the caller's token, or None for a party-wide token or a job."""
    unit = context.current().unit
    return None if unit == ROOT else unit


def lock_identities(session: Session) -> None:
    """Take the advisory lock that stops concurrent requests from creating duplicates.

    Call this before locking any rows.
    """
    advisory_lock(session, AdvisoryLock.IDENTITIES)


def identity_indexes_of(vault: Vault, person: PersonalData) -> dict[str, bytes | None]:
    """Compute a person's blind indexes, keyed by column name."""
    name = fold_name(person.get("name", ""))
    phone = person.get("phone")
    born = birth_date_of(person.get("birth_date"), person.get("personal_number"))
    email = (person.get("email") or "").casefold()
    values = {
        "personal_number": person.get("personal_number"),
        "name_email": email and f"{name}/{email}",
        "name_phone": phone and f"{name}/{phone}",
        "email": email,
        "phone": phone,
        "name_birth": f"{name}/{born}" if isinstance(born, date) else None,
        "first_name": first_name_of(name),
        "member_number": person.get("member_number"),
    }
    return {
        f"{kind}_index": vault.index(kind, value) if value else None
        for kind, value in values.items()
    }


def identifying_indexes(member: Member) -> Indexes:
    return {name: getattr(member, name) for name in IDENTIFYING_INDEXES}


def erase_identity_indexes(
    session: Session, member_id: UUID, names: Iterable[str] = IDENTIFYING_INDEXES + LIKELY_INDEXES
) -> None:
    session.execute(update(Member).where(Member.id == member_id).values(dict.fromkeys(names)))
