"""Finds the addresses of members and prospects."""

from collections.abc import Collection
from dataclasses import dataclass
from hashlib import sha256
from uuid import UUID

from sqlalchemy import false, select
from sqlalchemy.orm import Session

from infra.correspondence.languages import DEFAULT_LANGUAGE
from infra.correspondence.recipients import (
    Obstacle,
    Recipient,
    RecipientsRequest,
    RecipientsResponse,
    Unreachable,
)
from services.membership.contact_marks.queries import has_bounced
from services.membership.members.models import Member
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import Prospect


@dataclass(frozen=True)
class Person:
    """The row that holds the address of a current member or of a prospect."""

    is_member: bool
    id: UUID
    unit: str
    protected: bool
    personal: bytes | None
    email_mark: bytes | None
    bounced: bool


def address_id(person_id: UUID, email_mark: bytes) -> UUID:
    """Derive an id from the address's blind index. Two people never share one."""
    return UUID(bytes=sha256(person_id.bytes + email_mark).digest()[:16], version=4)


def get_recipients(
    session: Session, vault: Vault, request: RecipientsRequest, who: str
) -> RecipientsResponse:
    """Return the addresses, and log the access to each member whose address is returned."""
    people = find_people(session, request.person_ids)
    recipients, unreachable = [], []
    for person_id in dict.fromkeys(request.person_ids):
        outcome = _reach(vault, person_id, people.get(person_id), request.despite_bounce)
        if isinstance(outcome, Recipient):
            recipients.append(outcome)
        else:
            unreachable.append(Unreachable(person_id=person_id, obstacle=outcome))
    reached = (people[each.person_id] for each in recipients)
    members = {person.id for person in reached if person.is_member}
    log_access(session, who=who, members=members, purpose=request.purpose, what="mail")
    return RecipientsResponse(recipients=recipients, unreachable=unreachable)


def find_people(session: Session, ids: Collection[UUID]) -> dict[UUID, Person]:
    """Return the current members and prospects. A prospect who joined maps to the member.

    Callers choose ids, so a prospect can have the id of a member. The id then means the member.
    """
    members = select(
        Member.id,
        Member.unit,
        Member.protected,
        Member.personal,
        Member.email_mark,
        has_bounced(Member.id, Member.email_mark),
    ).where(Member.is_current())
    rows = session.execute(members.where(Member.id.in_(ids)))
    people = {row[0]: Person(True, *row) for row in rows}
    others = set(ids) - people.keys()
    others -= set(session.scalars(select(Member.id).where(Member.id.in_(others))))
    if not others:
        return people
    joined = members.add_columns(Prospect.id).join(Prospect, Prospect.member_id == Member.id)
    for *row, prospect_id in session.execute(joined.where(Prospect.id.in_(others))):
        people[prospect_id] = Person(True, *row)
    prospects = select(
        Prospect.id,
        Prospect.unit,
        false(),
        Prospect.personal,
        Prospect.email_mark,
        has_bounced(Prospect.id, Prospect.email_mark),
    ).where(Prospect.id.in_(others), Prospect.personal.is_not(None))
    return people | {row[0]: Person(False, *row) for row in session.execute(prospects)}


def _reach(
    vault: Vault, person_id: UUID, person: Person | None, despite_bounce: bool
) -> Recipient | Obstacle:
    if person is None:
        return "not_member"
    if person.email_mark is None:
        return "no_address"
    if person.bounced and not despite_bounce:
        return "bounced_before"
    personal = vault.decrypt(person.personal or b"")
    return Recipient(
        person_id=person_id,
        unit=person.unit,
        protected=person.protected,
        # Anyone can type a prospect's name into the public form, so no message repeats it.
        first_name=first_name(personal["name"]) if person.is_member else None,
        email=personal["email"],
        address_id=address_id(person_id, person.email_mark),
        language=personal.get("language") or DEFAULT_LANGUAGE,
    )


def first_name(name: str) -> str | None:
    """Registers write both "Åsa Öberg" and "Öberg, Åsa"."""
    before, _, after = name.partition(",")
    return next(iter(after.split() or before.split()), None)
