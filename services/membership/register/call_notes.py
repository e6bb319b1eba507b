"""Records and voids the notes of a phone call to a member, which are all saved or none of them.

The notes can have the call's outcome, a first task, a mentor and changed interests. Each part is
stored by its own use case, under an id that the caller chose, so a repeated request stores nothing.

To avoid deadlocks, the member and a new mentor are locked first, and then the member's other rows.
"""

from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, TypeVar
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import NotFound, errors_under, invalid
from infra.core.ids import new_id
from infra.database.queries import get_row
from infra.programme.tree import Tree
from infra.validation.fields import NewId, UnitCode
from infra.validation.text_fields import Label
from services.membership.member_details.formats import MAX_WORDS, VocabularyWords
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import RequireUnit
from services.membership.member_details.queries import lock_members
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.notices import with_notice
from services.membership.register.updates import update_member
from services.membership.roles.corrections import void_role
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RoleRequest
from services.membership.welcome.calls import MemberCall, MemberCallRequest, record_call, void_call
from services.membership.welcome.mentorships import (
    Mentorship,
    MentorshipRequest,
    end_mentorship,
    start_mentorship,
)
from services.membership.welcome.people_to_call import TASK_ROLE

Row = TypeVar("Row", MemberCall, HeldRole, Mentorship)


@dataclass(frozen=True, kw_only=True)
class NotedTask:
    """A small voluntary task that the member takes on, such as making the coffee."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    title: Annotated[str, Label()]
    started_on: date


@dataclass(frozen=True, kw_only=True)
class NotedMentorship:
    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    mentor_id: UUID
    started_on: date


@dataclass(frozen=True, kw_only=True)
class InterestChanges:
    """The member keeps any interest that is not named, so nobody else's change is overwritten."""

    added_interests: VocabularyWords = field(default_factory=list)
    removed_interests: VocabularyWords = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class NoteIds:
    """The ids of a member's call, task and mentorship that were recorded by mistake."""

    call_id: UUID | None = None
    role_id: UUID | None = None
    mentorship_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class VoidCallNotes(InterestChanges, NoteIds):
    """The parts to void, and the changes that restore the member's interests."""


@dataclass(frozen=True, kw_only=True)
class CallNotes(InterestChanges):
    """What came of a call. `replaces` names earlier parts that these correct, which are voided."""

    call: MemberCallRequest | None = None
    task: NotedTask | None = None
    mentorship: NotedMentorship | None = None
    replaces: NoteIds | None = None


def record_notes(
    session: Session,
    tree: Tree,
    vault: Vault,
    member_id: UUID,
    notes: CallNotes,
    require_access: RequireUnit,
) -> None:
    mentor_id = notes.mentorship.mentor_id if notes.mentorship else None
    lock_members(session, member_id, mentor_id)
    member = get_row(session, Member, member_id)
    require_access(member.unit)
    with with_notice(session, member):  # A replaced call or task may have confirmed the member.
        if notes.replaces:
            _void_parts(session, member, notes.replaces, require_access)
        if notes.task:
            require_access(notes.task.unit)
            task = RoleRequest(**vars(notes.task), member_id=member.id, role=TASK_ROLE)
            with errors_under("task"):
                start_role(session, tree, task)
        if notes.mentorship:
            require_access(notes.mentorship.unit)
            mentorship = MentorshipRequest(**vars(notes.mentorship), mentee_id=member.id)
            with errors_under("mentorship"):
                start_mentorship(session, tree, mentorship)
        _change_interests(session, vault, member, notes)
        if notes.call:
            with errors_under("call"):
                record_call(session, member, notes.call)


def void_notes(
    session: Session,
    vault: Vault,
    member: Member,
    notes: VoidCallNotes,
    require_access: RequireUnit,
) -> None:
    """Take back the notes of a call to a locked member."""
    with with_notice(session, member):  # The call or the task may have confirmed the member.
        _void_parts(session, member, notes, require_access)
    _change_interests(session, vault, member, notes)


def _void_parts(
    session: Session, member: Member, ids: NoteIds, require_access: RequireUnit
) -> None:
    if ids.role_id:
        task = _lock_part(session, HeldRole, ids.role_id, member_id=member.id, role=TASK_ROLE)
        require_access(task.unit)
        void_role(session, task)
    if ids.mentorship_id:
        mentorship = _lock_part(session, Mentorship, ids.mentorship_id, mentee_id=member.id)
        require_access(mentorship.unit)
        # A mentorship that ends on its first day counts on no day.
        end_mentorship(session, mentorship, mentorship.started_on)
    if ids.call_id:
        call = _lock_part(session, MemberCall, ids.call_id, member_id=member.id)
        void_call(session, member, call)


def _lock_part(session: Session, model: type[Row], part_id: UUID, **columns: object) -> Row:
    query = select(model).filter_by(id=part_id, **columns)
    part = session.scalar(query.with_for_update())
    if part is None:
        raise NotFound("The member has no such call, task or mentor.")
    return part


def _change_interests(
    session: Session, vault: Vault, member: Member, changes: InterestChanges
) -> None:
    with_added = dict.fromkeys([*member.interests, *changes.added_interests])
    interests = [word for word in with_added if word not in changes.removed_interests]
    if interests == member.interests:
        return
    if len(interests) > MAX_WORDS:
        raise invalid("interests", f"A member can have {MAX_WORDS} interests. Remove some first.")
    update_member(session, member, MemberPatch(interests=interests), vault)
