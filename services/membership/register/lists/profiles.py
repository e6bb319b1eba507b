"""Builds the profile of a member or prospect, with only the fields that the caller may see.

`read_names` looks up many people's names at once. Both read through a `MemberView`, which writes
to the access log of each person whose details it returns.
"""

from collections.abc import Sequence, Set
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import partial
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.localisation.clock import TIME_ZONE
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.partial_dates import PartialDate
from infra.validation.schema import UNSET, from_attributes
from services.membership.joining.personal_links import recruiter_of
from services.membership.joining.prospects.corrections import prospect_revision
from services.membership.joining.prospects.models import DELETED, WITHDRAWN, Prospect
from services.membership.joining.prospects.queries import decrypt_prospect
from services.membership.joining.prospects.schemas import ProspectResponse
from services.membership.member_details.contact_flags import mail_opt_out_times
from services.membership.member_details.events import DEPARTURE_REASONS, Source
from services.membership.member_details.later_names import find_hidden_names
from services.membership.member_details.member import STATUSES, Member
from services.membership.member_details.permissions import (
    CONTACTS_SCOPE,
    UnitAccessCheck,
    allow_all_units,
)
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import MemberView, PersonalResponse, describe_personal
from services.membership.register.erasure_wait import planned_erasure_day
from services.membership.register.merging.undoable_merges import UndoableMerge, list_undoable_merges
from services.membership.roles.events import Role
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorships import Mentorship
from services.membership.welcome.people_to_call import PersonToCall, describe_people

MAX_NAMES = 500


@dataclass(frozen=True, kw_only=True)
class NamesRequest:
    """A request for the names of members and prospects in `unit`, by default the caller's unit.

    With `session_id`, members of any unit are named if they have a seat in that course session.
    This works until 90 days after the session, and needs `training:read` for the unit holding it.
    """

    unit: UnitCode | None = None
    session_id: UUID | None = None
    members: Annotated[list[UUID], Length(max=MAX_NAMES)] = field(default_factory=list)
    prospects: Annotated[list[UUID], Length(max=MAX_NAMES)] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class NamedPerson:
    id: UUID
    name: str


@dataclass(frozen=True, kw_only=True)
class NamesResponse:
    """The names that were found. People who are unknown, erased or in other units are omitted."""

    items: list[NamedPerson]


@dataclass(frozen=True, kw_only=True)
class ProfileRole:
    id: UUID
    unit: UnitCode
    role: Role
    title: str | None
    started_on: date
    is_start_known: bool
    ended_on: date | None


@dataclass(frozen=True, kw_only=True)
class RelatedMember:
    id: UUID
    name: str | None


@dataclass(frozen=True, kw_only=True)
class MemberProfile:
    """A member's profile. Fields for which the caller lacks the scope are null.

    `reason`, `paid_until` and `to_call` need `membership:contacts`, and `personal` needs
    `membership:personal`. `held_roles`, `mentor` and `recruiter` are limited to the caller's units.

    `mail_opt_out_on` also needs `membership:contacts`. It is the last day on which somebody
    else recorded an opt-out from mail, and says nothing about the member's own choices.
    `erases_on` is the day on which an officer's waiting request erases the member.
    `undoable_merges` needs the scopes of a merge, and has the one to undo first at the top.
    """

    id: UUID
    revision: str
    name: str | None
    unit: UnitCode
    status: Annotated[str, ChoiceField(*STATUSES)]
    has_code_name: bool
    merged_into: UUID | None
    joined_on: PartialDate | None
    confirmed_at: datetime | None
    source: Source
    moved_on: date | None
    left_on: date | None
    erases_on: date | None
    interests: list[str]
    competences: list[str]
    held_roles: list[ProfileRole]
    mentor: RelatedMember | None
    recruiter: RelatedMember | None
    reason: Annotated[str | None, ChoiceField(*DEPARTURE_REASONS)]
    paid_until: date | None
    is_fee_exempt: bool
    mail_opt_out_on: date | None
    to_call: PersonToCall | None
    personal: PersonalResponse | None
    sign_in_fields: list[str]
    """The details with which members sign in, whose change therefore cannot be undone."""
    undoable_merges: list[UndoableMerge]


@dataclass(frozen=True, kw_only=True)
class ProspectProfile(ProspectResponse):
    """A prospect. `to_call` is null without the scope `membership:contacts`.

    `member_id` is the member whom the prospect became, if the caller may see that member.
    """

    revision: str
    name: str | None
    member_id: UUID | None
    to_call: PersonToCall | None


def describe_member_profile(
    view: MemberView, vault: Vault, tree: Tree, caller: Caller, member: Member
) -> MemberProfile:
    """Return the profile of a member in the caller's units, and record it in the access log."""
    details = describe_personal(vault, member)
    has_contacts = CONTACTS_SCOPE in caller.scopes
    mentor_query = select(Mentorship.mentor_id).filter_by(mentee_id=member.id, ended_on=None)
    may_see_opt_out = has_contacts and not member.has_code_name
    opted_out_at = mail_opt_out_times(view.session, [member.id]).get(member.id)
    opted_out_on = opted_out_at.astimezone(TIME_ZONE).date() if opted_out_at else None
    held_roles = [
        from_attributes(ProfileRole, held_role)
        for held_role in _held_roles(view.session, member.id)
        if caller.can_access(tree, held_role.unit)
    ]
    merges = []
    if view.whole and "membership:write" in caller.scopes:
        merges = list_undoable_merges(
            view.session, vault, member.id, partial(caller.can_access, tree)
        )
    return from_attributes(
        MemberProfile,
        member,
        sign_in_fields=sorted({"email", vault.single_sign_on_field} - {"id"}),
        revision=revision_of(member),
        joined_on=member.joined,
        erases_on=planned_erasure_day(view.session, member),
        name=details.name,
        held_roles=held_roles,
        mentor=_related_member(view, tree, caller, view.session.scalar(mentor_query)),
        recruiter=_related_member(view, tree, caller, recruiter_of(view.session, member)),
        reason=member.reason if has_contacts else None,
        # This field cannot be null, so it is false for a caller without the scope.
        is_fee_exempt=has_contacts and member.is_fee_exempt and member.status == "member",
        paid_until=member.paid_until if has_contacts else None,
        mail_opt_out_on=opted_out_on if may_see_opt_out else None,
        to_call=_log_read_and_get_call_details(view, tree, caller, member),
        # The view is `whole` if the caller has the scope `membership:personal`.
        personal=details if view.whole else None,
        undoable_merges=merges,
    )


def describe_prospect_profile(
    view: MemberView, vault: Vault, tree: Tree, caller: Caller, prospect: Prospect
) -> ProspectProfile:
    """Return the profile of a prospect in the caller's units, and record it in the access log."""
    member = view.session.get(Member, prospect.member_id) if prospect.member_id else None
    may_see_member = member is not None and caller.can_access(tree, member.unit)
    return from_attributes(
        ProspectProfile,
        prospect,
        revision=prospect_revision(prospect),
        name=decrypt_prospect(vault, prospect)["name"],
        member_id=prospect.member_id if may_see_member else None,
        to_call=_log_read_and_get_call_details(view, tree, caller, prospect),
    )


def _log_read_and_get_call_details(
    view: MemberView, tree: Tree, caller: Caller, person: Member | Prospect
) -> PersonToCall | None:
    """Log the profile's reading, and return the details for phoning if the caller may see them.

    The two go together because `describe_people` writes the log entry itself.
    """
    if CONTACTS_SCOPE not in caller.scopes:
        view.log([person.id], "read")
        return None
    people = describe_people(view, tree, person.unit, [person.id], "read")
    # API clients choose ids, so `people` can have both a prospect and a member with this id.
    if isinstance(person, Member):
        same_kind = [candidate for candidate in people if candidate.member is not None]
    else:
        same_kind = [candidate for candidate in people if candidate.member is None]
    return same_kind[0] if same_kind else None


def _held_roles(session: Session, member_id: UUID) -> Sequence[HeldRole]:
    """Return the member's current roles and then the ended ones, each group newest first."""
    query = select(HeldRole).where(HeldRole.member_id == member_id, ~HeldRole.voided)
    order = (HeldRole.ended_on.is_not(None), HeldRole.started_on.desc(), HeldRole.id)
    return session.scalars(query.order_by(*order)).all()


def _related_member(
    view: MemberView, tree: Tree, caller: Caller, member_id: UUID | None
) -> RelatedMember | None:
    """Return a mentor's or recruiter's name, or None if they are outside the caller's units."""
    if member_id is None:
        return None
    contact = view.contacts([member_id], lambda unit: caller.can_access(tree, unit))[member_id]
    return None if contact is UNSET else RelatedMember(id=member_id, name=contact.name)


def read_names(
    view: MemberView,
    vault: Vault,
    can_access: UnitAccessCheck,
    request: NamesRequest,
    seated: Set[UUID],
) -> NamesResponse:
    """Return the requested names that the caller may see, and record each in the access log.

    The members in `seated` attend the caller's course, so they are named even if in another unit,
    unless they have left the caller's unit and changed their name.
    """
    query = select(Prospect).where(
        Prospect.id.in_(request.prospects), Prospect.status.not_in((DELETED, WITHDRAWN))
    )
    prospects = [prospect for prospect in view.session.scalars(query) if can_access(prospect.unit)]
    not_joined = [prospect for prospect in prospects if not prospect.member_id]
    names: dict[UUID, str | None] = {
        prospect.id: decrypt_prospect(vault, prospect)["name"] for prospect in not_joined
    }
    view.log(list(names), "list")

    # Map each other requested id to the member who has the name. A prospect who has joined is given
    # the member's name, under the prospect's id.
    member_id_of = {member_id: member_id for member_id in request.members}
    for prospect in prospects:
        if prospect.member_id:
            member_id_of[prospect.id] = prospect.member_id
    seated = seated - find_hidden_names(view.session, seated)
    member_names = {
        **view.names(set(member_id_of.values()) - seated, can_access),
        **view.names(seated, allow_all_units),
    }
    for requested_id, member_id in member_id_of.items():
        names[requested_id] = member_names[member_id]

    # A name is None if the person is erased, and UNSET if they are unknown or in another unit.
    people = [
        NamedPerson(id=person_id, name=name)
        for person_id, name in names.items()
        if isinstance(name, str)
    ]
    return NamesResponse(items=sorted(people, key=lambda person: person.id))
