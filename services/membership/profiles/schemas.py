from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length

from infra.validation.fields import UnitCode, Word
from services.membership.assignments.events import Role
from services.membership.call_lists.schemas import PersonToCall
from services.membership.members.events import LEAVE_REASONS, Source
from services.membership.members.models import STATUSES
from services.membership.members.schemas import PersonalResponse
from services.membership.prospects.schemas import ProspectResponse

MAX_NAMES = 500


@dataclass(frozen=True, kw_only=True)
class NamesRequest:
    """The people are looked for in `unit` and below, by default in the caller's unit.

    `session_id` is a course session of the caller's units, and needs the scope `training:read`.
    Members with a seat there are found in any unit, until 90 days after the session.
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
    """People who are unknown, erased, protected or outside the unit are left out."""

    items: list[NamedPerson]


@dataclass(frozen=True, kw_only=True)
class ProfileAssignment:
    id: UUID
    unit: UnitCode
    role: Role
    title: str | None
    started_on: date
    ended_on: date | None


@dataclass(frozen=True, kw_only=True)
class ProfileMentor:
    id: UUID
    name: str | None


@dataclass(frozen=True, kw_only=True)
class MemberProfile:
    """A member, as far as the caller's scopes allow. The other fields are null.

    `reason`, `paid_until` and `to_call` need `membership:contacts`, and `personal` needs
    `membership:personal`. `assignments` and `mentor` are limited to the caller's units.
    """

    id: UUID
    revision: str
    name: str | None
    unit: UnitCode
    status: Annotated[str, Word(*STATUSES)]
    protected: bool
    merged_into: UUID | None
    joined_on: date
    source: Source
    moved_on: date | None
    left_on: date | None
    interests: list[str]
    competences: list[str]
    assignments: list[ProfileAssignment]
    mentor: ProfileMentor | None
    reason: Annotated[str | None, Word(*LEAVE_REASONS)]
    paid_until: date | None
    to_call: PersonToCall | None
    personal: PersonalResponse | None


@dataclass(frozen=True, kw_only=True)
class ProspectProfile(ProspectResponse):
    """A prospect. `to_call` is null without the scope `membership:contacts`.

    `member_id` is the member whom the prospect became, if the caller may see that member.
    """

    revision: str
    name: str | None
    member_id: UUID | None
    to_call: PersonToCall | None
