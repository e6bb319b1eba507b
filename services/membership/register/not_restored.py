"""Names the roles and mentorships that the undo of a merge, transfer or departure left ended."""

from dataclasses import dataclass
from uuid import UUID

from sqlalchemy.orm import Session

from infra.validation.schema import from_attributes
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberResponse, describe_member
from services.membership.roles.events import Role
from services.membership.roles.member_changes import Refusals
from services.membership.roles.models import HeldRole
from services.membership.welcome.mentorships import Mentorship


@dataclass(frozen=True, kw_only=True)
class EndedResponse:
    """A role that an undo could not reopen, or a mentorship if `role` is null."""

    id: UUID
    reason: str
    """Why it stays ended, in English."""
    role: Role | None
    """The role that was held, or null for a mentorship."""
    title: str | None


@dataclass(frozen=True, kw_only=True)
class RestoredMemberResponse(MemberResponse):
    not_restored: list[EndedResponse]
    """The roles and mentorships that stay ended. It is empty unless the request is an undo."""


def describe_ended(session: Session, refusals: Refusals) -> list[EndedResponse]:
    """Leave out what has reopened since, such as a mentorship between two restored members."""
    ended = []
    for record_id, reason in refusals.items():
        held_role = session.get(HeldRole, record_id)
        if (held_role or session.get_one(Mentorship, record_id)).ended_on is None:
            continue
        role, title = (held_role.role, held_role.title) if held_role else (None, None)
        ended.append(EndedResponse(id=record_id, reason=reason, role=role, title=title))
    return ended


def describe_restored(
    session: Session, member: Member, refusals: Refusals
) -> RestoredMemberResponse:
    ended = describe_ended(session, refusals)
    return from_attributes(RestoredMemberResponse, describe_member(member), not_restored=ended)
