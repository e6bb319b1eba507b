from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from infra.security.caller import Caller
from infra.validation.schema import UNSET, from_attributes
from services.membership.assignments.models import Assignment
from services.membership.call_lists.people import describe_people
from services.membership.call_lists.schemas import PersonToCall
from services.membership.members.member_view import MemberView
from services.membership.members.models import Member
from services.membership.members.queries import decrypt_member
from services.membership.members.revisions import revision_of
from services.membership.mentorships.models import Mentorship
from services.membership.personal_data.scopes import CONTACTS_SCOPE
from services.membership.personal_data.vault import Vault
from services.membership.profiles import schemas
from services.membership.prospects.changes import prospect_revision
from services.membership.prospects.models import Prospect
from services.membership.prospects.queries import decrypt_prospect


def describe_member_profile(
    view: MemberView, vault: Vault, tree: Tree, caller: Caller, member: Member
) -> schemas.MemberProfile:
    """Describe a member whom the caller reaches, and log the reading."""
    member.check_visible()
    details = decrypt_member(vault, member)
    has_contacts = CONTACTS_SCOPE in caller.scopes
    assignments = [
        from_attributes(schemas.ProfileAssignment, each)
        for each in _assignments(view.session, member.id)
        if caller.reaches(tree, each.unit)
    ]
    return from_attributes(
        schemas.MemberProfile,
        member,
        revision=revision_of(member),
        name=details["name"],
        assignments=assignments,
        mentor=_mentor(view, tree, caller, member.id),
        reason=member.reason if has_contacts else None,
        paid_until=member.paid_until if has_contacts else None,
        to_call=_read_contacts(view, tree, caller, member),
        personal={**details, "protected": member.protected} if view.whole else None,
    )


def describe_prospect_profile(
    view: MemberView, vault: Vault, tree: Tree, caller: Caller, prospect: Prospect
) -> schemas.ProspectProfile:
    """Describe a prospect whom the caller reaches, and log the reading."""
    member = view.session.get(Member, prospect.member_id) if prospect.member_id else None
    is_seen = member is not None and not member.is_hidden and caller.reaches(tree, member.unit)
    return from_attributes(
        schemas.ProspectProfile,
        prospect,
        revision=prospect_revision(prospect),
        name=decrypt_prospect(vault, prospect)["name"],
        member_id=prospect.member_id if is_seen else None,
        to_call=_read_contacts(view, tree, caller, prospect),
    )


def _read_contacts(
    view: MemberView, tree: Tree, caller: Caller, person: Member | Prospect
) -> PersonToCall | None:
    """Log the reading. Return what the call list knows, if the caller may see contact details."""
    if CONTACTS_SCOPE not in caller.scopes:
        view.log([person.id], "read")
        return None
    people = describe_people(view, tree, person.unit, [person.id], "read")
    # Callers choose ids, so a prospect and a member can have the same one.
    is_member = isinstance(person, Member)
    return next((each for each in people if (each.member is not None) == is_member), None)


def _assignments(session: Session, member_id: UUID) -> Sequence[Assignment]:
    query = select(Assignment).where(Assignment.member_id == member_id, ~Assignment.voided)
    order = (Assignment.ended_on.is_not(None), Assignment.started_on.desc(), Assignment.id)
    return session.scalars(query.order_by(*order)).all()


def _mentor(
    view: MemberView, tree: Tree, caller: Caller, member_id: UUID
) -> schemas.ProfileMentor | None:
    query = select(Mentorship.mentor_id).filter_by(mentee_id=member_id, ended_on=None)
    mentor_id = view.session.scalar(query)
    if mentor_id is None:
        return None
    contact = view.contacts([mentor_id], lambda unit: caller.reaches(tree, unit))[mentor_id]
    return None if contact is UNSET else schemas.ProfileMentor(id=mentor_id, name=contact.name)
