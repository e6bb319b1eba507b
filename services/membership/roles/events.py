from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import ELECTED_OFFICE, TASK_ROLES
from infra.validation.fields import ChoiceField, Text, UnitCode
from services.membership.events import MembershipEvent
from services.membership.member_details.events import Revision

ROLES = (ELECTED_OFFICE, *PROGRAMME.roles, *TASK_ROLES)
"""The roles that a member can be given."""

SPHERES = ("party", "off_board", "public")
"""The kinds of elected office: on the unit's board, off the board (an auditor), or public."""

Role = Annotated[str, Text(1, 40, metadata={"examples": [ELECTED_OFFICE, "mentor"]})]
"""The name of a stored role. The party's configuration may no longer define that role."""

Sphere = Annotated[str, ChoiceField(*SPHERES)]


@dataclass(frozen=True, kw_only=True)
class RoleStarted(MembershipEvent, subject="role/{role_id}"):
    """A member started a role in a unit, such as treasurer, or a volunteer task, such as mentor.

    `first` is true for the member's first role. `days_since_joined` counts from the member's latest
    join date, and is omitted if they were imported or the date is unknown. `uninvited` is true if
    the member gets no invitation to sign in, because the role was imported or their e-mail address
    is shared. `veteran` is true for an imported role that may be over six months old, so nobody
    knows whether the member was trained for it. `elected` is true for one of the party's own roles
    that is filled by election. It is omitted for the role `elected_office`, which is always
    elected. `sphere` says whether an elected office is on the unit's board (`party`), off the board
    like an auditor (`off_board`), or `public`.

    This event is published again, with the same `role_id` and a higher `revision`, after a
    correction (`role_voided`). The correction may be of another role, if that changes which role
    was the member's first.
    """

    role_id: UUID
    member_id: UUID
    unit: UnitCode
    role: Role
    sphere: Sphere | None = None
    elected: bool | None = None
    started_on: date
    first: bool
    days_since_joined: int | None = None
    revision: Revision | None = None
    uninvited: bool | None = None
    veteran: bool | None = None


@dataclass(frozen=True, kw_only=True)
class RoleEnded(MembershipEvent, subject="role/{role_id}"):
    """A member's role in a unit, such as treasurer, or volunteer task, such as mentor, ended.

    `first` (their first role) and `days_since_joined` repeat the values in `role_started`.

    This event is published again, with the same `role_id` and a higher `revision`, after a
    correction (`role_voided`). The correction may be of another role, if that changes which role
    was the member's first.
    """

    role_id: UUID
    member_id: UUID
    unit: UnitCode
    role: Role
    sphere: Sphere | None = None
    elected: bool | None = None
    ended_on: date
    first: bool
    days_since_joined: int | None = None
    revision: Revision | None = None


@dataclass(frozen=True, kw_only=True)
class RoleTermChanged(MembershipEvent, subject="role/{role_id}"):
    """The term of a member's role expired, or the member was re-elected after it had expired.

    Between terms, the member keeps the role and its access, but does not count as elected.
    `term_changes` alternates between the first day without a term and the first day of the next
    term. For example, a term that ends on 31 March and a re-election on 10 May give 1 April and 10
    May. Each event repeats the earlier dates, so keep the longest list for each `role_id`, even
    after a correction has raised the role's `revision`.
    """

    role_id: UUID
    member_id: UUID
    unit: UnitCode
    role: Role
    elected: bool | None = None
    term_changes: list[date]
    revision: Revision | None = None


@dataclass(frozen=True, kw_only=True)
class RoleVoided(MembershipEvent, subject="role/{role_id}"):
    """The earlier events about a member's role were wrong.

    Subscribers should undo its `role_started` and `role_ended` events. If the role was corrected
    rather than removed, new events with this `revision` follow. `veteran` marks an imported role
    that may be over six months old, as in `role_started`. `still_held` is true if the member holds
    the role after the correction, so that you need not take their access away in between.

    This event is published again, with a higher `revision`, at each further correction of the role.
    """

    role_id: UUID
    member_id: UUID
    unit: UnitCode
    role: Role
    sphere: Sphere | None = None
    elected: bool | None = None
    started_on: date
    first: bool
    days_since_joined: int | None = None
    revision: Revision
    ended_on: date | None = None
    veteran: bool | None = None
    still_held: bool | None = None


@dataclass(frozen=True, kw_only=True)
class RoleChanged(MembershipEvent, subject="role/{role_id}"):
    """A role was added or changed. Fetch it, and delete your copy if it is voided or gone."""

    role_id: UUID
