"""Stores what mail reports about people. Reports about erased and unknown people are dropped."""

from collections.abc import Iterable
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import insert_ignore
from services.membership.contact_marks.models import BouncedAddress, CallChoice
from services.membership.correspondence.recipients import address_id
from services.membership.correspondence.schemas import BounceData, CallChoiceData
from services.membership.members.models import Member
from services.membership.prospects.models import Prospect


def apply_bounces(session: Session, bounces: Iterable[BounceData]) -> None:
    """Mark the addresses that bounced, unless they have been changed since."""
    for bounce in sorted(bounces, key=lambda each: each.person_id):
        person = _lock_person(session, bounce.person_id)
        if person is None or person.email_mark is None:
            continue
        if address_id(bounce.person_id, person.email_mark) == bounce.address_id:
            row = BouncedAddress(person_id=person.id, email_mark=person.email_mark)
            insert_ignore(session, BouncedAddress, [row], "person_id")


def apply_call_choices(session: Session, choices: Iterable[CallChoiceData]) -> None:
    """Keep the choice with the highest version for each id."""
    for choice in sorted(choices, key=lambda each: each.person_id):
        if _lock_person(session, choice.person_id) is None:
            continue
        stored = session.get(CallChoice, choice.person_id)
        if stored is None or stored.version < choice.version:
            session.merge(CallChoice(**vars(choice)))
            session.flush()


def _lock_person(session: Session, person_id: UUID) -> Member | Prospect | None:
    """Return the row that holds the person's details now, after any join and merges.

    The lock keeps an erasure from missing the new mark.
    """
    person: Member | Prospect | None = session.get(Member, person_id, with_for_update=True)
    person = person or session.get(Prospect, person_id, with_for_update=True)
    while person is not None and not person.personal:
        next_id = person.merged_into if isinstance(person, Member) else person.member_id
        person = session.get(Member, next_id, with_for_update=True) if next_id else None
    return person
